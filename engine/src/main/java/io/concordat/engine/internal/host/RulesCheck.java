package io.concordat.engine.internal.host;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.HostSetup;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.log.ExecutionRules;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.RecordKey;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.SnapshotMark;
import io.concordat.text.internal.Logs;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * For epoch 0, whose rules come from files. Entries are executed again only under the rules of their first execution.
 * Other rules are adopted when the state holds every entry whose result depends on them. Entries up to then are removed
 * from the log, so that members that lack them get the state instead.
 */
final class RulesCheck {
    private static final Logger LOG = Logs.of(RulesCheck.class);
    private static final int READ_BYTES = 1 << 20;
    private static final Set<Bundle.Kind> EXECUTE = Set.of(Bundle.Kind.COMMANDS, Bundle.Kind.OPEN);
    private static final Set<Bundle.Kind> CHANGE_SESSIONS =
            EnumSet.complementOf(EnumSet.of(Bundle.Kind.KEEP_ALIVE, Bundle.Kind.QUERY));
    private static final String PROCEDURE =
            "Put the old values back and start all nodes. Then use `concordat config set`, or host"
                    + " both versions of the machine and run `concordat upgrade`; a group of one upgrades at its start."
                    + " Or stop the clients, run `concordat snapshot save --all`, stop the nodes, change the values"
                    + " and start them again."
                    + " If the others already run with the new values, this node needs their state. "
                    + Advice.FETCH_AGAIN;

    private final OpenedLog log;
    private final @Nullable SnapshotMark restored;
    private final long executed;

    /** {@code loaded}: the state from which execution continues, null for the first entry. */
    RulesCheck(OpenedLog log, @Nullable LoadedSnapshot loaded) {
        this.log = log;
        this.restored = loaded == null ? null : loaded.manifest().mark();
        this.executed = restored == null ? 0 : restored.index();
    }

    /**
     * Returns whether the rules have changed, and may be {@linkplain #adopt adopted}.
     *
     * @param state opens the group as it was when execution continues
     * @throws StorageException WRONG_CONFIGURATION when commands would be executed under other rules than before
     */
    boolean mustAdopt(ExecutionRules rules, Supplier<GroupMachine> state) throws StorageException {
        List<RecordOp.Put> found = log.log().records(RecordKind.EXECUTION_RULES, 0, 0, READ_BYTES);
        if (found.isEmpty()) {
            log.log().write(List.of(record(rules, 0)));
            return false;
        }
        ExecutionRules before;
        long since;
        try {
            ByteReader in = new ByteReader(found.get(0).payload());
            since = in.u64();
            before = ExecutionRules.decode(in.raw(in.remaining()));
        } catch (MalformedException e) {
            throw new StorageException(
                    ErrorCode.STORAGE_FAILED, "the record of the execution rules: " + e.getMessage(), e);
        }
        if (executed < since) {
            throw refused("entries up to " + since
                    + " were executed under different settings, and the snapshot at index " + since
                    + " is damaged. " + Advice.FETCH_AGAIN + " Otherwise restore a backup");
        }
        if (before.equals(rules)) {
            return false;
        }
        if (!before.revision().equals(rules.revision())) {
            throw refused("the log was begun under engine revision " + before.revision()
                    + ", but cluster.toml names " + rules.revision()
                    + ". Put the file back as it was: only `concordat upgrade` raises the revision");
        }
        if (!before.priorities().equals(rules.priorities())) {
            throw refused("cluster.toml was edited (" + before.changeTo(rules)
                    + "). Put the file back as it was, and change the priorities with `concordat config set`");
        }
        long entry = firstThatDepends(before, rules, state.get());
        if (entry > 0 || (restored != null && !restored.equals(log.snapshot()))) {
            throw refused("entries from " + Math.max(entry, executed + 1)
                    + " on would be executed again under other rules than before (" + before.changeTo(rules)
                    + "), and this replica would differ from the others. " + PROCEDURE);
        }
        LOG.info(
                "Entries after index {} are executed under changed limits, services or versions: {}",
                executed,
                before.changeTo(rules));
        return true;
    }

    /** Gives the log a new beginning, so log and snapshot must be opened again. */
    void adopt(ExecutionRules rules, long genesisEpoch) throws StorageException {
        log.log().write(beginning(rules, genesisEpoch));
    }

    static ExecutionRules rules(HostSetup setup, HostedGroup group) {
        return ExecutionRules.of(setup.limits(), setup.epoch(), MachineSource.version(group.name(), group.machines()));
    }

    /** For an epoch 0 that has ended, and whose last entries must be executed again. */
    void require(ExecutionRules rules) throws StorageException {
        ExecutionRules before = recorded(log, rules);
        if (!before.equals(rules)) {
            throw refused("this node stopped before it had saved the state of its first change, and must"
                    + " execute epoch 0 again ("
                    + before.changeTo(rules)
                    + "). Start it once with the old values. " + Advice.FETCH_AGAIN);
        }
    }

    /**
     * For a log in epoch 0 after the first change was decided: whether {@code rules} are not those of the log. They
     * cannot be adopted any more, because other members have executed the rest of the epoch already.
     */
    static boolean cameTooLate(ExecutionRules rules, OpenedLog log, String group) throws StorageException {
        ExecutionRules before = recorded(log, rules);
        if (!before.equals(rules)) {
            LOG.warn(
                    "group {}: the rules of epoch 0 were edited after its end ({}), so this node executes"
                            + " no more entries of that epoch, and waits for the state of epoch 1. If no other"
                            + " member has that state, start this node once with the old values",
                    group,
                    before.changeTo(rules));
        }
        return !before.equals(rules);
    }

    static boolean unchanged(ExecutionRules rules, OpenedLog log) throws StorageException {
        return recorded(log, rules).equals(rules);
    }

    static boolean changesVersion(ExecutionRules rules, OpenedLog log) throws StorageException {
        return !recorded(log, rules).machine().equals(rules.machine());
    }

    private static ExecutionRules recorded(OpenedLog log, ExecutionRules otherwise) throws StorageException {
        return log.log().records(RecordKind.EXECUTION_RULES, 0, 0, READ_BYTES).stream()
                .map(RecordOp.Put::payload)
                .map(found -> ExecutionRules.decode(found.slice(Long.BYTES, found.length() - Long.BYTES)))
                .findFirst()
                .orElse(otherwise);
    }

    /** Whether the present rules were adopted at the state from which execution continues. */
    boolean changedAtSnapshot() throws StorageException {
        List<RecordOp.Put> found = log.log().records(RecordKind.EXECUTION_RULES, 0, 0, READ_BYTES);
        return !found.isEmpty() && found.get(0).payload().u64(0) == executed;
    }

    private static StorageException refused(String why) {
        return new StorageException(ErrorCode.WRONG_CONFIGURATION, why);
    }

    /**
     * The first entry after {@code state} whose result may depend on the rules, 0 for none. The end of a session
     * depends on the version of the state machine, and on the limits if more sessions have ended than the state
     * keeps: then it removes the oldest.
     */
    private long firstThatDepends(ExecutionRules before, ExecutionRules rules, GroupMachine state)
            throws StorageException {
        boolean keepsAll = state.sessions() <= Math.min(before.sessions(), rules.sessions());
        return keepsAll && before.endsSessionsLike(rules)
                ? first(EXECUTE, state.nextTimer())
                : first(CHANGE_SESSIONS, state.nextDeadline());
    }

    /** The first entry after the state with a bundle of these kinds, or of that cluster time or later. */
    private long first(Set<Bundle.Kind> kinds, long time) throws StorageException {
        long next = executed + 1;
        while (next <= log.tail().index()) {
            List<LogEntry> entries = log.log().read(next, log.tail().index(), READ_BYTES);
            for (LogEntry entry : entries) {
                boolean neutral = entry.batch().proposedNanos() < time
                        && entry.batch().bundles().stream().noneMatch(b -> kinds.contains(b.kind()));
                if (!neutral) {
                    return entry.index();
                }
            }
            next = entries.isEmpty()
                    ? Long.MAX_VALUE
                    : entries.get(entries.size() - 1).index() + 1;
        }
        return 0;
    }

    private List<RecordOp> beginning(ExecutionRules rules, long genesisEpoch) {
        List<RecordOp> ops = new ArrayList<>(List.of(record(rules, executed)));
        SnapshotMark state = restored;
        if (state != null) {
            ops.add(new LogStart(state.id().position(), state.membership(), genesisEpoch, state).toRecord());
            for (RecordKind kind : List.of(RecordKind.BATCH, RecordKind.CERTIFICATE, RecordKind.BODY)) {
                ops.add(new RecordOp.Delete(kind, log.firstIndex(), executed + 1));
            }
        }
        return ops;
    }

    private static RecordOp.Put record(ExecutionRules rules, long since) {
        return new RecordOp.Put(
                new RecordKey(RecordKind.EXECUTION_RULES, 0),
                0,
                Hash.ZERO,
                new ByteWriter(512).u64(since).raw(rules.encode()).toBytes());
    }
}
