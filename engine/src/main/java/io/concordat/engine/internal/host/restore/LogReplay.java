package io.concordat.engine.internal.host.restore;

import io.concordat.api.Changes;
import io.concordat.api.DurableStore.Summary;
import io.concordat.api.StateMachine;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.crypto.Verifier;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.internal.apply.ReplayCheck;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.engine.internal.execution.ChangeJudge;
import io.concordat.engine.internal.execution.EpochEnd;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.execution.Restoration;
import io.concordat.engine.internal.execution.StoreRecord;
import io.concordat.engine.internal.execution.schema.MachineSchema;
import io.concordat.engine.internal.health.ConfirmedStates;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.log.ExecutionRules;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.snapshot.Fingerprint;
import io.concordat.engine.internal.snapshot.ForeignSnapshot;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.text.internal.Thrown;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the log of a stopped node, each entry under the rules of its epoch. Entries that were never committed
 * are executed too, because this node cannot tell them from acknowledged ones. Entries after a change that has ended
 * their epoch are void. Changes nothing on the disk; a durable store gets one more checkpoint.
 */
public final class LogReplay {

    private final StoredLog log;
    private final EpochHistory history;
    private final Code code;
    private final StoreCheckpoints checkpoints;
    private long epoch;
    private GroupMachine machine;
    private final List<Fingerprint> confirmed;
    private final String name;
    private final MachineCalls calls;
    private final SnapshotStore store;
    private boolean rewritten;
    private boolean outvoted;
    private Consumer<Changes.Change> published = change -> {};

    /** What the node runs. */
    public interface Code {
        /** Epoch 0, as its files describe it. */
        Configuration first() throws StorageException;

        Limits limits(Settings agreed);

        /** The number of the node. */
        int self();

        Supplier<StateMachine> machines(GroupDefinition group, Configuration configuration);

        default Verifier verifier() {
            return new Ed25519Verifier();
        }

        /** Called before each entry, to show progress. */
        default void executes(String group, long index) {}

        /** Called while a whole durable store is read, to show progress. */
        default void readsStore(String group, int percent) {}
    }

    /**
     * @param executedAs the versions that have written the state
     * @param newest the configuration of the log's epoch, or the one that the log has decided on
     * @param rewritten whether the code has produced another state than a quorum had confirmed
     * @param outvoted whether it may continue a state that has differed from that of a quorum
     * @param schema the schema of the code that has executed the log; null if it is not known
     */
    public record Result(
            FrozenGroup state,
            GroupDefinition executedAs,
            Configuration newest,
            boolean rewritten,
            boolean outvoted,
            @Nullable MachineSchema schema) {}

    /** Begins at the newest stored state that holds no entry after {@code latest}. */
    public LogReplay(Disk disk, StoredLog log, Code code, long latest) throws IOException {
        this(disk, log, code, replay -> replay.loadStored(disk, latest));
    }

    /** Begins at the state in a backup, or without one at the first entry. */
    public static LogReplay after(@Nullable ForeignSnapshot base, Disk disk, StoredLog log, Code code)
            throws IOException {
        return new LogReplay(disk, log, code, replay -> base == null ? null : base.loadForReplay(replay.checkpoints));
    }

    private interface Beginning {
        @Nullable
        LoadedSnapshot load(LogReplay replay) throws IOException;
    }

    private LogReplay(Disk disk, StoredLog log, Code code, Beginning beginning) throws IOException {

        this.log = log;
        this.history = log.history();
        this.code = code;
        this.checkpoints =
                new StoreCheckpoints(history.context(history.epoch()).cluster(), history.group(), code.self());
        this.epoch = history.epoch();
        checkpoints.findWith(() -> machines(false).store());
        this.confirmed = ConfirmedStates.read(disk).getOrDefault(history.group(), List.of());
        this.name = definition().name();
        this.calls = new MachineCalls(name);
        this.store = SnapshotStore.open(disk.snapshots(history.group()), checkpoints);
        store.keepRestored();
        checkpoints.reportTo(percent -> code.readsStore(name, percent));
        LoadedSnapshot loaded = beginning.load(this);
        long index = loaded == null ? 0 : loaded.manifest().index();
        this.epoch = history.epochAt(index + 1);
        Settings agreed = charter().settings();
        EpochStart rules = EpochStart.of(charter());
        MachineSource machines = machines(epoch == 0 && requireSameRules(index));
        GroupContext context = history.context(epoch);
        Limits limits = code.limits(agreed);
        if (loaded != null) {
            this.machine = loaded.restore(OldEpochRules.terms(context, limits, rules), machines);
        } else if (history.floor() > 0) {
            FrozenGroup first = Restoration.ofNewGroup(history, charter());
            this.machine = GroupMachine.continuing(first, OldEpochRules.terms(context, limits, rules), machines);
        } else {
            this.machine = GroupMachine.empty(OldEpochRules.terms(context, limits, rules), machines);
        }
        judgeChanges();
    }

    private @Nullable LoadedSnapshot loadStored(Disk disk, long latest) throws IOException {
        StoredStates states = new StoredStates(disk, store, log);
        if (states.upTo(latest).map(Manifest::store).isPresent()) {
            // If the machine is missing, that must not look like a failure of its store.
            MachineSource unused = machines(false);
        }
        LoadedSnapshot loaded = states.load(latest);
        outvoted = states.mayDiffer(loaded);
        return loaded;
    }

    /** Executes the whole log. */
    public static Result run(Disk disk, StoredLog log, Code code) throws IOException {
        return upTo(disk, log, code, Long.MAX_VALUE).result(null);
    }

    /** Drops the entries after {@code last}, but keeps the changes of the cluster that they have decided. */
    public static Result until(Disk disk, StoredLog log, Code code, long last) throws IOException {
        LogSurvey survey = new LogSurvey(disk, log, code.verifier());
        log.each(survey::add);
        survey.requireReach(last);
        return upTo(disk, log, code, last).result(survey.decided());
    }

    /** No entry after {@code last} reaches the state machine. */
    public static LogReplay upTo(Disk disk, StoredLog log, Code code, long last) throws IOException {
        return new LogReplay(disk, log, code, last).executeUpTo(last);
    }

    /** Returns this replay. */
    public LogReplay executeUpTo(long last) throws StorageException {
        log.each(entry -> {
            if (entry.index() <= last) {
                execute(entry, result -> {});
            }
        });
        return this;
    }

    /** {@code decided}: by an entry that may not have been executed. */
    private Result result(@Nullable Configuration decided) throws StorageException {
        EpochEnd end = epoch == history.epoch() ? machine.end() : null;
        Configuration next = end == null ? decided : end.next();
        return new Result(
                whole(machine, checkpoints, definition()),
                definition(),
                next == null ? configuration(history.epoch()) : next,
                rewritten,
                outvoted,
                machine.schema());
    }

    /** Without the content of a durable store. */
    public FrozenGroup state() {
        return machine.freeze();
    }

    /** The content of the durable store; null without one. */
    public @Nullable InputStream storeContent() throws IOException {
        FrozenGroup frozen = machine.freezeDurably();
        Summary durable = StoreRecord.read(frozen.view());
        return durable == null ? null : checkpoints.read(frozen.index(), durable);
    }

    /** As {@link GroupMachine#reportPublishedTo}. */
    public void reportPublishedTo(Consumer<Changes.Change> inspector) {
        published = inspector;
    }

    /** As {@link Result#rewritten}. */
    public boolean rewritten() {
        return rewritten;
    }

    /** The state of a group after its first entry, for a group of which the node has nothing. */
    public static Result empty(Bytes cluster, Configuration configuration, GroupDefinition group, Code code) {
        GroupContext context = new GroupContext(cluster, group.id(), configuration.epoch());
        Settings agreed = configuration.settings();
        StoreCheckpoints checkpoints = new StoreCheckpoints(cluster, group.id(), code.self());
        MachineSource machines = new MachineSource(
                code.machines(group, configuration), new MachineCalls(group.name()), false, checkpoints);
        GroupMachine machine = GroupMachine.empty(
                OldEpochRules.terms(context, code.limits(agreed), EpochStart.of(configuration)), machines);
        machine.apply(LogChain.genesis(context, configuration.roster().membership(configuration.epoch())));
        return new Result(whole(machine, checkpoints, group), group, configuration, false, false, null);
    }

    /** The state with the content of its durable store, if it has one. */
    private static FrozenGroup whole(GroupMachine machine, StoreCheckpoints checkpoints, GroupDefinition group) {
        FrozenGroup frozen = machine.freezeDurably();
        Summary store = StoreRecord.read(frozen.view());
        if (store == null) {
            return frozen.guardedBy(new MachineCalls(group.name()));
        }
        return new FrozenGroup(frozen.index(), frozen.effectiveNanos(), frozen.view(), out -> {
            checkpoints.requireContent(frozen.index(), store);
            try (InputStream in = checkpoints.read(frozen.index(), store)) {
                in.transferTo(out);
            }
        });
    }

    /**
     * Executes the next entry, unless the state has it already or it is void.
     *
     * @param results gets the result of each bundle other than a query, in their order
     */
    public void execute(LogEntry entry, Consumer<BundleResult> results) throws StorageException {
        if (entry.index() <= machine.appliedIndex()) {
            return;
        }
        if (!entry.batch().intact()) {
            throw failed(Advice.with(
                    "a command of entry " + entry.index() + " differs from its digest",
                    "Use the files of another member."));
        }
        if (history.epochAt(entry.index()) > epoch) {
            if (machine.end() == null) {
                throw failed("entry " + machine.appliedIndex() + " has not ended epoch " + epoch + " here");
            }
            epoch = history.following(epoch);
            Settings agreed = charter().settings();
            machine = GroupMachine.continuing(
                    machine.freeze(),
                    OldEpochRules.terms(history.context(epoch), code.limits(agreed), EpochStart.of(charter())),
                    machines(false));
            judgeChanges();
        }
        if (machine.end() == null) {
            code.executes(name, entry.index());
            machine.reportPublishedTo(published);
            try {
                machine.apply(entry, query -> false, results).results().forEach(results);
            } catch (StackOverflowError | InternalError | LinkageError | ServiceConfigurationError e) {
                throw new StorageException(
                        ErrorCode.FAILED,
                        Advice.with(
                                "entry " + entry.index() + " stops the state machine: " + Thrown.describe(e),
                                "Correct the code or its class path, or go back " + wayBack(entry)));
            }
            rewritten |= ReplayCheck.contradicts(confirmed, machine, calls)
                    || ReplayCheck.contradicts(store.saved(), entry, machine, calls);
        }
    }

    /** Without the entry that has run it, a timer would only fire again in the new cluster. */
    private String wayBack(LogEntry fatal) {
        String command = "with `concordat recover --until " + name + "@";
        return machine.stoppedInTimer()
                ? command + "INDEX` to before the command that set the failing timer, or opened the expired session."
                        + " `concordat inspect log` lists the commands."
                : command + (fatal.index() - 1) + "`.";
    }

    private void judgeChanges() {
        machine.judgeChangesBy(new ChangeJudge(history.upTo(epoch), code.verifier()));
    }

    /** The rules of epoch 0 come from files. Returns whether they were adopted at the state {@code executed}. */
    private boolean requireSameRules(long executed) throws StorageException {
        Bytes record = log.rules();
        if (record == null) {
            return false;
        }
        Settings agreed = charter().settings();
        String version = MachineSource.version(definition().name(), code.machines(definition(), configuration()));
        ExecutionRules now = ExecutionRules.of(code.limits(agreed), EpochStart.of(charter()), version);
        ExecutionRules before = ExecutionRules.decode(record.slice(Long.BYTES, record.length() - Long.BYTES));
        if (!before.equals(now)) {
            throw new StorageException(
                    ErrorCode.WRONG_CONFIGURATION,
                    "the log was executed under other rules (" + before.changeTo(now) + "). Put the old values back");
        }
        if (executed < record.u64(0)) {
            throw failed("the entries up to " + record.u64(0)
                    + " had other rules, so an intact snapshot or backup from that index on is needed");
        }
        return executed == record.u64(0);
    }

    private Configuration configuration() throws StorageException {
        return configuration(epoch);
    }

    private Configuration configuration(long of) throws StorageException {
        Configuration found = of == 0 ? code.first() : log.configuration(of);
        if (found == null) {
            throw failed("the configuration of epoch " + of + " is missing");
        }
        return found;
    }

    private Configuration charter() throws StorageException {
        return configuration().charterOf(history.group());
    }

    private GroupDefinition definition() throws StorageException {
        return configuration().group(history.group()).orElseThrow();
    }

    private MachineSource machines(boolean newRules) throws StorageException {
        GroupDefinition group = definition();
        return new MachineSource(
                code.machines(group, charter()), new MachineCalls(group.name()), newRules, checkpoints);
    }

    private static StorageException failed(String why) {
        return new StorageException(ErrorCode.STORAGE_FAILED, why);
    }
}
