package io.concordat.engine.internal.legacy;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.engine.internal.execution.SessionRules;
import io.concordat.engine.internal.state.legacy.FirstRevisionEntries;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of engine revision 1, which belongs to data format 1.
 *
 * <p>Members are upgraded with logs of different lengths, so the log itself shows where revision 1 ends: before the
 * first batch with a bundle that its clients could not write.
 */
final class FirstRevision implements SessionRules {
    private static final SessionRules RULES = new FirstRevision();

    private FirstRevision() {}

    static SessionRules orPresent(Batch batch, @Nullable Bytes facts) {
        return appliesTo(batch, facts != null && FirstRevisionEntries.areOldFacts(facts)) ? RULES : PRESENT;
    }

    private static boolean appliesTo(Batch batch, boolean before) {
        Membership genesis = batch.membership();
        if (batch.index() == 1 && genesis != null) {
            // Later formats keep the keys of clients out of the log.
            return !genesis.clientKeys().isEmpty();
        }
        return before && batch.bundles().stream().noneMatch(FirstRevision::isLater);
    }

    private static boolean isLater(Bundle bundle) {
        return switch (bundle.kind()) {
            case OPEN -> bundle.eventsAcknowledged() != 0;
            case KEEP_ALIVE -> bundle.firstNumber() != 0;
            case END -> true;
            case COMMANDS, CLOSE, QUERY -> false;
        };
    }

    @Override
    public int revision(int ofEpoch) {
        return 1;
    }

    @Override
    public boolean hasQuota() {
        return false;
    }

    @Override
    public boolean renewsAtEveryBundle() {
        return true;
    }

    @Override
    public boolean opensNameAnIndex() {
        return false;
    }

    @Override
    public long longestLifeNanos(Limits limits) {
        return Long.MAX_VALUE;
    }

    @Override
    public Bytes storedSession(Bytes entry) {
        return FirstRevisionEntries.oldSession(entry);
    }

    @Override
    public Bytes storedEnd(Bytes entry) {
        return FirstRevisionEntries.oldEnd(entry);
    }

    @Override
    public Bytes storedFacts(Bytes entry) {
        return FirstRevisionEntries.oldFacts(entry);
    }
}
