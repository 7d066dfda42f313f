package io.concordat.simulation.internal.faults;

import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientDialer;
import java.util.Set;

/** Submits changes as they are, without the checks of the production client. */
final class ChangeSender {
    private final SimulatedCluster cluster;
    private final Signer key;
    private final String name;
    private final RandomSource random;
    private final int machine;
    private Incarnation process;

    ChangeSender(SimulatedCluster cluster, Signer key, String name, RandomSource random) {
        this.cluster = cluster;
        this.key = key;
        this.name = name;
        this.random = random;
        this.machine = cluster.machines.administrator(0);
        this.process = new Incarnation(machine, 0, name);
    }

    void disconnect() {
        process.end();
        cluster.network.clientGone(process);
    }

    /** The answers are ignored. */
    void send(int group, Bytes change, Set<Integer> voters) {
        Bytes session =
                new ByteWriter(16).u64(random.nextLong()).u64(random.nextLong()).toBytes();
        Bundle bundle = Bundle.change(
                new Bundle.Identity(cluster.context.cluster(), group, session, key.publicKey()), change, key::sign);
        Frame frame = Frame.of(Frame.Kind.BUNDLE, group, Bytes.EMPTY, bundle.encoded());
        disconnect();
        process = new Incarnation(machine, process.number() + 1, name);
        ClientDialer dialer = cluster.network.dialer(machine, process, key.publicKey());
        voters.forEach(node -> dialer.dial(node, new ClientDialer.Listener() {
            @Override
            public void opened(ClientDialer.Link link) {
                link.send(frame);
            }

            @Override
            public void received(Frame answer) {}

            @Override
            public void closed(String code, String message) {}
        }));
    }
}
