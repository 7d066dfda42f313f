package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.Batch;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.handover.EpochMessage.Entries;
import io.concordat.engine.internal.handover.EpochMessage.ProvedEntry;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** False answers to {@code EpochMessage.FetchEntries}. Not thread-safe. */
final class ForgedEntries {
    private final RandomSource random;

    /**
     * By receiver and epoch. A learner never asks a forger again, so a flaw that needs a long answer must wait for one.
     */
    private final TreeMap<String, Flaw> flaws = new TreeMap<>();

    private enum Flaw {
        /** The hashes stay, so only the digest of the batch refutes it. */
        OTHER_BATCH,
        /** The batch and its commit certificate stay. */
        OTHER_HASH,
        /** Only a certificate refutes a chain that fits. */
        OTHER_BATCH_IN_A_CHAIN,
        /** No commit certificate covers the term. */
        OTHER_TERM_IN_A_CHAIN;

        /** A chain needs the hash before the changed entry. */
        int firstPosition() {
            return this == OTHER_BATCH || this == OTHER_HASH ? 0 : 1;
        }
    }

    ForgedEntries(RandomSource random) {
        this.random = random;
    }

    /** Null if the answer is too short for the flaw that {@code receiver} gets. */
    @Nullable
    Entries forged(Entries real, int receiver, GroupContext context) {
        Flaw flaw = flaws.computeIfAbsent(
                receiver + " " + context.epoch(), key -> Flaw.values()[random.below(Flaw.values().length)]);
        List<ProvedEntry> all = new ArrayList<>(real.entries());
        int first = flaw.firstPosition();
        if (all.size() <= first) {
            return null;
        }
        // An answer may go beyond the end of an epoch, and the receiver of a tail ignores that part.
        int at = first + random.below(Math.min(2, all.size() - first));
        LogEntry entry = all.get(at).entry();
        switch (flaw) {
            case OTHER_BATCH -> replace(all, at, new LogEntry(entry.term(), entry.hash(), other(entry.batch())));
            case OTHER_HASH -> replace(all, at, new LogEntry(entry.term(), Hash.ZERO, entry.batch()));
            case OTHER_BATCH_IN_A_CHAIN -> chain(all, at, entry.term(), other(entry.batch()), context);
            case OTHER_TERM_IN_A_CHAIN -> chain(all, at, entry.term() + 1, entry.batch(), context);
        }
        return new Entries(real.term(), real.index(), real.leader(), all);
    }

    private static Batch other(Batch batch) {
        return Batch.of(batch.index(), batch.proposedNanos() + 1, batch.wallMillis(), List.of());
    }

    private static void replace(List<ProvedEntry> all, int at, LogEntry entry) {
        all.set(at, new ProvedEntry(entry, all.get(at).certificate()));
    }

    /** Replaces the entry at {@code from}, and links the later ones to it. */
    private static void chain(List<ProvedEntry> all, int from, long term, Batch batch, GroupContext present) {
        Hash previous = all.get(from - 1).entry().hash();
        GroupContext context = contextOf(all.get(from).entry(), previous, present);
        replace(all, from, LogChain.append(previous, term, batch, context));
        for (int at = from + 1; at < all.size(); at++) {
            LogEntry entry = all.get(at).entry();
            replace(all, at, LogChain.append(all.get(at - 1).entry().hash(), entry.term(), entry.batch(), context));
        }
    }

    /** A tail belongs to an epoch before that of its envelope. */
    private static GroupContext contextOf(LogEntry entry, Hash previous, GroupContext present) {
        return LongStream.iterate(present.epoch(), epoch -> epoch >= 0, epoch -> epoch - 1)
                .mapToObj(epoch -> new GroupContext(present.cluster(), present.group(), epoch))
                .filter(context -> LogChain.link(
                                previous, entry.term(), entry.batch().digest(context))
                        .equals(entry.hash()))
                .findFirst()
                .orElse(present);
    }
}
