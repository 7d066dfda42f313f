package io.concordat.simulation.internal.byzantine;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.MemoryReport;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.parts.Abilities;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer;
import io.concordat.pbft.PbftFactory;
import io.concordat.pbft.PbftMessage.Fetch;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.raft.RaftFactory;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.Seeds;
import io.concordat.simulation.Signatures;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.SimulationReport;
import io.concordat.simulation.internal.byzantine.MessageFields.BundleContents;
import io.concordat.simulation.internal.byzantine.MessageFields.Field;
import io.concordat.simulation.internal.byzantine.MessageFields.Framed;
import io.concordat.transport.Frame;
import io.concordat.transport.wire.CertificateWire.CertificateStatus;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The general adversary finds fields by itself, and what it sends is signed as a correct sender would sign it. */
@Tag("slow")
class AnyFieldTest {
    private static final Configuration CONFIGURATION = Configuration.first(
                    new Roster("raft", List.of(new ClusterMember(1, Signatures.HASHES.keyOf(1), true, "", 0, 0, ""))),
                    List.of(),
                    List.of(),
                    Settings.NONE,
                    2)
            .next();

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
    void theFieldsOfAChangeAreAttackedInItsBundle() throws MalformedException {
        Signer key = Signatures.HASHES.signer(1);
        Bytes id = Bytes.wrap(new byte[16]);
        Change change = new Change.Decision(new Proposal(CONFIGURATION, 5, false), List.of());
        Bundle correct = Bundle.change(new Bundle.Identity(id, 0, id, key.publicKey()), change.encode(), key::sign);
        assertThat(BundleContents.of(correct).sealed(key, "count").encoded()).isEqualTo(correct.encoded());

        Forward changed = (Forward) changed(new Forward(correct, 2), "Forward.bundle.payload.proposal.next.epoch", 9L);

        assertThat(changed.bundle().isChange()).isTrue();
        assertThat(ByteReader.all(changed.bundle().payload(), Change::decode)
                        .next()
                        .epoch())
                .isEqualTo(9);
    }

    @Test
    void theFieldsOfAReportAreAttackedInItsFrame() throws MalformedException {
        NodeReport report = new NodeReport(
                1,
                CONFIGURATION,
                0,
                new Abilities(2, new TreeMap<>(), new TreeMap<>()),
                new TreeMap<>(Map.of(0, new NodeReport.Progress(1, false, 7, ""))),
                new MemoryReport(0, 0, new TreeMap<>()),
                List.of(),
                0);
        Framed correct = FrameAttacks.read(Frame.of(Frame.Kind.ADMIN_REPLY, 0, Bytes.EMPTY, report.encode()));

        Frame changed = FrameAttacks.write((Framed) changed(correct, "AdminReply.payload.groups.value.settled", true));

        assertThat(ByteReader.all(changed.joinedPayload(), NodeReport::decode).settledIn(1))
                .isTrue();
        assertThat(AnyFieldAdversary.fields()).contains("AdminReply.payload.groups.value.settled");
    }

    @Test
    void anEmptyListOrMapHasAnElementToChange() {
        Abilities none = new Abilities(2, new TreeMap<>(), new TreeMap<>());
        assertThat(((Abilities) changed(none, "Abilities.services.key", "lock")).services())
                .containsOnlyKeys("lock");

        assertThat(MessageFields.of(
                        CertificateStatus.getDefaultInstance(), new SeededRandom(1), MessageFields.Sealing.NONE))
                .filteredOn(field -> field.name().equals("issuers"))
                .extracting(Field::value)
                .containsExactly(List.of(0L));
    }

    @Test
    void theEntriesOfAnUnsortedMapAreAttacked() {
        Bytes key = Bytes.utf8("key");
        GroupUse use = new GroupUse(9, Map.of(key, 5L), 0);

        assertThat(changed(use, "GroupUse.ofKeys.value", 6L)).isEqualTo(new GroupUse(9, Map.of(key, 6L), 0));
        assertThat(changed(GroupUse.NONE, "GroupUse.ofKeys.key", key)).isEqualTo(new GroupUse(0, Map.of(key, 0L), 0));
    }

    @Test
    void aMemberCanGetANumberThatWasNeverGivenOut() {
        Configuration changed = (Configuration) changed(CONFIGURATION, "Configuration.roster.members.node", 9);

        assertThat(changed.roster().member(9)).isPresent();
    }

    private static Object changed(Object message, String path, Object value) {
        Field field = MessageFields.of(message, new SeededRandom(1), MessageFields.Sealing.NONE).stream()
                .filter(each -> each.path().equals(path))
                .findFirst()
                .orElseThrow();
        return Objects.requireNonNull(field.change().apply(value));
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

    @Tag("seeds")
    @Test
    void correctReplicasServeTheirClientsBesideAHostileReplicaAndAHostileClient() {
        Simulation attacked = Simulation.of(new PbftFactory())
                .nodes(4)
                .byzantine(1, "any-field")
                .hostileClient(true)
                .services(true)
                .time(Duration.ofSeconds(4));
        SimulationReport pbft = Seeds.until(
                attacked,
                Seeds.last(1, 4),
                8,
                soFar -> soFar.byzantine().changedFields().size() > 100);
        assertThat(pbft.byzantine().changedFields()).hasSizeGreaterThan(100);
        Simulation.of(new RaftFactory())
                .hostileClient(true)
                .services(true)
                .time(Duration.ofSeconds(4))
                .seeds(1, Seeds.last(2, 4))
                .run()
                .orThrow();
    }
}
