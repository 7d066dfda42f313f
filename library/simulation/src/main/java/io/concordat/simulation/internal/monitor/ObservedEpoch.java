package io.concordat.simulation.internal.monitor;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.config.Limits;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.engine.internal.handover.EpochCodec;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.snapshot.SnapshotMessage.SnapshotCodec;
import io.concordat.protocol.Message;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.simulation.internal.invariants.ClientKeys;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.invariants.ReplicationInvariants;
import io.concordat.simulation.internal.world.Configurations;
import io.concordat.simulation.internal.world.SimulatedWorld;
import io.concordat.transport.internal.Envelope;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a monitor needs to judge one epoch of a group.
 *
 * @param changers the keys that may sign a change: voters carry it from group 0 to the others
 */
record ObservedEpoch(
        long number,
        ReplicationInvariants replication,
        ClientKeys clients,
        ClientKeys changers,
        Message.Codec codec,
        Limits limits) {
    private static final Message.Codec ENGINE = new SnapshotCodec(new EpochCodec());

    static ObservedEpoch of(SimulatedWorld world, Invariants invariants, int group, long epoch) {
        Configuration configuration = world.decisions.configuration(epoch);
        ProtocolFactory protocol = Configurations.protocol(world.plan, configuration);
        Set<Bytes> clients = new TreeSet<>(configuration.membership().clientKeys());
        Set<Bytes> changers = new TreeSet<>(clients);
        configuration.roster().voters().forEach(voter -> changers.add(voter.key()));
        return new ObservedEpoch(
                epoch,
                invariants.replication(
                        epoch, configuration.roster(), protocol.promises(), world.decisions.boundary(group, epoch)),
                new ClientKeys(world.plan.signatures.verifier(), clients),
                new ClientKeys(world.plan.signatures.verifier(), changers),
                protocol.codec(),
                Configurations.limits(configuration, world.limits));
    }

    Message decode(Envelope envelope) throws MalformedException, BadSignatureException {
        return envelope.decode(envelope.kind() < EpochMessage.FIRST_KIND ? codec : ENGINE, limits);
    }
}
