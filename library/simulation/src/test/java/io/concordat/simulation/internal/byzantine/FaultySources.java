package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.handover.EpochMessage.Entries;
import io.concordat.engine.internal.handover.EpochMessage.ProvedEntry;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.protocol.Message;
import io.concordat.simulation.ByzantineBehaviour;
import io.concordat.transport.Frame;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Members that follow their protocol, but mislead or hold up those that catch up from them. */
public final class FaultySources {
    private FaultySources() {}

    /** Leaves the commands out of its entries, but keeps their hashes and the changes of the cluster. */
    public static ByzantineBehaviour forgingEntries() {
        return new Source((setup, message) -> message instanceof Entries real
                ? with(real, real.entries().stream().map(FaultySources::forged).toList())
                : message);
    }

    private static ProvedEntry forged(ProvedEntry real) {
        LogEntry entry = real.entry();
        Batch batch = entry.batch();
        if (batch.membership() != null || batch.bundles().stream().anyMatch(Bundle::isChange)) {
            return real;
        }
        Batch empty = Batch.of(batch.index(), batch.proposedNanos(), batch.wallMillis(), List.of());
        return new ProvedEntry(new LogEntry(entry.term(), entry.hash(), empty), real.certificate());
    }

    /** Sends one entry every two seconds, and one piece of a store every ten. Neither counts as silence. */
    public static ByzantineBehaviour trickling() {
        long[] next = {Long.MIN_VALUE};
        return new Source((setup, message) -> {
            boolean ofStore = message instanceof SnapshotMessage.Piece piece
                    && piece.content().length() == 1 << 20;
            if (!ofStore && !(message instanceof Entries)) {
                return message;
            }
            long now = setup.runtime().clock().monotonicNanos();
            if (now < next[0]) {
                return null;
            }
            next[0] = now + TimeUnit.SECONDS.toNanos(ofStore ? 10 : 2);
            return message instanceof Entries real
                    ? with(real, real.entries().stream().limit(1).toList())
                    : message;
        });
    }

    private static Entries with(Entries real, List<ProvedEntry> entries) {
        return new Entries(real.term(), real.index(), real.leader(), entries);
    }

    private interface Edit {
        @Nullable
        Message instead(HostSetup sender, Message correct);
    }

    private record Source(Edit edit) implements ByzantineBehaviour {
        @Override
        public String name() {
            return "faulty-source";
        }

        @Override
        public HostSetup apply(HostSetup setup, Runnable deviated, ColludingClient client) {
            TamperingTransport.Changes changes = new TamperingTransport.Changes() {
                @Override
                public List<Frame> toNode(int node, Frame frame) {
                    EngineMessages route = EngineMessages.along(frame, setup.signer());
                    Message correct = route == null ? null : EngineMessages.read(frame);
                    return correct == null
                            ? List.of(frame)
                            : Stream.ofNullable(edit.instead(setup, correct))
                                    .map(route::write)
                                    .toList();
                }
            };
            return new HostSetup(
                    setup.self(),
                    setup.cluster(),
                    setup.genesis(),
                    setup.signing(),
                    setup.epoch(),
                    setup.limits(),
                    setup.protocol(),
                    setup.groups(),
                    setup.disk(),
                    new TamperingTransport(setup.transport(), changes),
                    setup.runtime(),
                    setup.signer(),
                    setup.verifier(),
                    setup.facts());
        }
    }
}
