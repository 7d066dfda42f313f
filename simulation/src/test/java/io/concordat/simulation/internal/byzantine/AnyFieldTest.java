package io.concordat.simulation.internal.byzantine;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.crypto.Signer;
import io.concordat.pbft.PbftFactory;
import io.concordat.pbft.PbftMessage.Fetch;
import io.concordat.raft.RaftFactory;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.Signatures;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.SimulationReport;
import io.concordat.simulation.internal.byzantine.MessageFields.BundleContents;
import io.concordat.simulation.internal.byzantine.MessageFields.Field;
import io.concordat.simulation.internal.byzantine.MessageFields.Framed;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The general adversary finds fields by itself, and what it sends is signed as a correct sender would sign it. */
class AnyFieldTest {
    /** A message that no code mentions. */
    private record Tomorrow(List<Fetch> parts, boolean urgent) {}

    @Test
    void aNewFieldIsAttackedWithoutBeingNamedAnywhere() {
        Tomorrow message = new Tomorrow(List.of(new Fetch(7, Hash.ZERO)), false);
        List<Field> fields = MessageFields.of(message, new SeededRandom(1), (record, changed) -> record);
        assertThat(fields)
                .extracting(Field::path)
                .containsExactly("Tomorrow.parts", "Tomorrow.parts.index", "Tomorrow.parts.digest", "Tomorrow.urgent");
        assertThat(fields.get(1).change().apply(8L)).isEqualTo(new Tomorrow(List.of(new Fetch(8, Hash.ZERO)), false));
    }

    @Test
    void aChangedRequestHasTheFormAndTheSignatureOfACorrectOne() {
        Signer key = Signatures.HASHES.signer(1);
        Bundle.Identity client =
                new Bundle.Identity(Bytes.wrap(new byte[16]), 3, Bytes.wrap(new byte[16]), key.publicKey());
        Bundle correct = Bundle.commands(client, 5, List.of(Bytes.utf8("one"), Bytes.utf8("two")), 4, 2, key::sign);
        assertThat(BundleContents.of(correct).sealed(key, "count").encoded()).isEqualTo(correct.encoded());
    }

    @Test
    void everyKindOfFrameBetweenClientsAndNodesIsAttacked() {
        List<Framed> examples = Stream.concat(FrameAttacks.REQUESTS.stream(), FrameAttacks.ANSWERS.stream())
                .toList();

        assertThat(examples)
                .extracting(Framed::frameKind)
                .hasSameElementsAs(
                        EnumSet.complementOf(EnumSet.of(Frame.Kind.HELLO, Frame.Kind.REJECT, Frame.Kind.PEER)));
        assertThat(examples).allSatisfy(example -> assertThat(FrameAttacks.read(FrameAttacks.write(example)))
                .isEqualTo(example));
    }

    @Test
    void correctReplicasServeTheirClientsBesideAHostileReplicaAndAHostileClient() {
        SimulationReport pbft = Simulation.of(new PbftFactory())
                .nodes(4)
                .byzantine(1, "any-field")
                .hostileClient(true)
                .services(true)
                .time(Duration.ofSeconds(4))
                .seeds(1, 4)
                .run();
        pbft.orThrow();
        assertThat(pbft.byzantine().changedFields()).hasSizeGreaterThan(100);
        Simulation.of(new RaftFactory())
                .hostileClient(true)
                .services(true)
                .time(Duration.ofSeconds(4))
                .seeds(1, 4)
                .run()
                .orThrow();
    }
}
