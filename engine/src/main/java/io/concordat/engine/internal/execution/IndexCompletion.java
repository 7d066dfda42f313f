package io.concordat.engine.internal.execution;

import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.internal.DeclaredIndex;
import io.concordat.api.internal.Schema;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.runtime.internal.Invariant;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes the indexes of a new version equal to their maps, before that version runs anything else. The result follows
 * from the rows alone, so a member that has {@link PreparedIndexes} and one that builds them now get the same state.
 * Confined to the thread that executes.
 */
final class IndexCompletion {
    private static final Logger LOG = Logs.of(IndexCompletion.class);
    private static final String METHOD = "the building of an index";

    private final Supplier<MachineParts> parts;
    private final MachineCalls calls;
    private final CurrentCommand moment;
    private final MerkleState state;
    private final Rollback rollback;
    private @Nullable PreparedIndexes prepared;
    private boolean hasCalled;
    /** Null until the indexes of this state have been looked at. */
    private @Nullable Boolean awaited;

    IndexCompletion(
            Supplier<MachineParts> parts,
            MachineCalls calls,
            CurrentCommand moment,
            MerkleState state,
            Rollback rollback) {
        this.parts = parts;
        this.calls = calls;
        this.moment = moment;
        this.state = state;
        this.rollback = rollback;
    }

    /** As {@link MachineParts#formats}; none if a codec throws. */
    Map<String, List<?>> formats() {
        try {
            return calls.reading(METHOD, parts.get()::formats);
        } catch (MachineFailure e) {
            e.rethrowIfLocal();
            return Map.of();
        }
    }

    /** Call it right after the machine has opened. It takes over {@code offered}. */
    void use(PreparedIndexes offered, String version) {
        Invariant.check(prepared == null, "prepared entries are replaced, and their files would stay");
        if (isAwaited() && offered.fit(version, state.freeze())) {
            prepared = offered;
        } else {
            offered.close();
        }
    }

    /** Whether the next batch has to complete an index for this version. */
    boolean isAwaited() {
        if (awaited == null) {
            awaited = moment.revision() >= Revisions.PREPARED_UPGRADES
                    && parts.get().indexes().values().stream()
                            .map(this::standing)
                            .anyMatch(IndexCompletion::isUnbegun);
        }
        return awaited;
    }

    private static boolean isUnbegun(DeclaredIndex.Standing standing) {
        return standing == DeclaredIndex.Standing.UNBEGUN || standing == DeclaredIndex.Standing.INHERITED;
    }

    private DeclaredIndex.Standing standing(Schema.DrivenIndex each) {
        try {
            return calls.reading(METHOD, each.index()::standing);
        } catch (MachineFailure e) {
            e.rethrowIfLocal();
            return DeclaredIndex.Standing.STUCK;
        }
    }

    /** Whether {@link #run} has work. The first entry of an epoch also ends what an earlier revision has begun. */
    boolean isDue(boolean beginsEpoch) {
        return isAwaited() || (beginsEpoch && moment.revision() >= Revisions.PREPARED_UPGRADES);
    }

    /**
     * Returns whether it has written anything. The rest of the batch cannot undo that.
     *
     * @param trusted the names of the indexes that the operator has chosen not to prepare
     */
    boolean run(boolean beginsEpoch, List<String> trusted) {
        Invariant.check(moment.revision() >= Revisions.PREPARED_UPGRADES, "an old log builds its indexes in steps");
        hasCalled = false;
        try (PreparedIndexes ready = prepared) {
            prepared = null;
            parts.get().indexes().forEach((id, each) -> {
                DeclaredIndex.Standing standing = standing(each);
                if (standing == DeclaredIndex.Standing.INHERITED
                        && trusted.contains(each.index().shortName())) {
                    call(each, now -> each.index().trust());
                } else if (isUnbegun(standing) && ready != null && ready.has(id) && install(each, id, ready)) {
                    call(each, now -> each.index().markComplete());
                } else if (isUnbegun(standing) || (beginsEpoch && standing == DeclaredIndex.Standing.UNDER_WAY)) {
                    build(each);
                }
            });
        }
        awaited = false;
        if (hasCalled) {
            rollback.settle();
        }
        return hasCalled;
    }

    private boolean install(Schema.DrivenIndex each, String id, PreparedIndexes ready) {
        KeyedState entries = each.index().entries();
        try {
            for (var some = ready.take(id); !some.isEmpty(); some = ready.take(id)) {
                Map<Bytes, @Nullable Bytes> edits = some;
                if (!call(each, now -> edits.forEach((entry, row) -> write(entries, entry, row)))) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "group {}: the prepared entries of {} cannot be read, so it is built now. Check the disk: {}",
                    calls.group(),
                    each.index().name(),
                    e.getMessage());
            return false;
        }
    }

    private static void write(KeyedState entries, Bytes entry, @Nullable Bytes row) {
        if (row == null) {
            entries.remove(entry);
        } else {
            entries.put(entry, row);
        }
    }

    /** An index that cannot take a row stays with the steps between the commands, which name that row. */
    private void build(Schema.DrivenIndex each) {
        for (int steps = 0; call(each, each.index()::step) && standing(each) == DeclaredIndex.Standing.UNDER_WAY; ) {
            // Otherwise each scan would sort all the writes before it.
            state.freeze();
            if (++steps == 10) {
                LOG.info(
                        "group {}: this member has not prepared {}, so it builds it before it serves.",
                        calls.group(),
                        each.index().name());
            }
        }
    }

    /** Each call is short, so that none is taken for a machine that blocks. */
    private boolean call(Schema.DrivenIndex each, Consumer<Expiry> work) {
        hasCalled = true;
        rollback.mark();
        try {
            return calls.writing(METHOD, () -> {
                each.wrapper().call(false, moment, work);
                return true;
            });
        } catch (MachineFailure e) {
            e.rethrowIfLocal();
            rollback.undo();
            calls.report(e, moment.index(), "That index cannot be read until this succeeds.");
            return false;
        }
    }
}
