package io.concordat.engine.internal.host;

import io.concordat.api.Condition;
import io.concordat.change.internal.settings.ReplaySettings;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The step of an orderly stop that saves the states, so that the next start can continue from them. It waits for no
 * other member, and all groups share one deadline. Confined to the read loop, which never calls users' code.
 */
public final class StateSaving {
    private static final Logger LOG = Logs.of(StateSaving.class);

    /** If many groups began together, none might finish in time. */
    private static final int AT_A_TIME = 4;

    /** A stop that saves no state still writes the confirmed fingerprints, unless the disk hangs. */
    private static final long FINGERPRINTS_NANOS = 5_000_000_000L;

    private static final String LATE = ReplaySettings.SAVE_TIMEOUT + " has run out";

    private final Loop loop;
    private final Queue<GroupHost> waiting = new ArrayDeque<>();

    /** The reason for each group that is not saved so far. */
    private final Map<String, String> unsaved = new TreeMap<>();

    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private int unfinished;

    private StateSaving(Loop loop) {
        this.loop = loop;
    }

    /** How long the step may take if it begins now. Saving reads a whole state, however little of it has changed. */
    public static long allowedNanos(HostedGroups groups) {
        return ReplaySettings.saveNanos(
                groups.storage().setup.settings(),
                byUrgency(groups).stream()
                        .flatMap(StateSaving::replica)
                        .mapToLong(each -> each.applier.debt.largeBytes())
                        .sum());
    }

    private static Stream<Replica> replica(GroupHost group) {
        return Stream.ofNullable(group.current.get());
    }

    /** Any thread; never blocks. {@code then} runs once, on the read loop. */
    public static void run(HostedGroups groups, Runnable then) {
        Loop loop = groups.storage().readLoop;
        loop.execute(() -> new StateSaving(loop).begin(groups, then));
    }

    private void begin(HostedGroups groups, Runnable then) {
        long nanos = allowedNanos(groups);
        List<GroupHost> wanted = byUrgency(groups);
        wanted.forEach(group -> unsaved.put(group.name(), LATE));
        waiting.addAll(nanos == 0 ? List.of() : wanted);
        unfinished = waiting.size() + 1;
        Loop.Timer deadline = loop.schedule(nanos == 0 ? FINGERPRINTS_NANOS : nanos, () -> over.complete(null));
        CompletableFuture<Void> unused = over.thenRun(() -> {
            deadline.cancel();
            waiting.clear();
            warn();
            then.run();
        });
        groups.all().stream().flatMap(StateSaving::replica).forEach(each -> each.applier.replay.recordConfirmed());
        groups.storage().confirmed.flush(() -> loop.execute(this::finished));
        for (int i = 0; i < AT_A_TIME; i++) {
            next();
        }
    }

    /**
     * First the machines that have thrown, because their code is about to change; then all other code of the user.
     * Built-in services are saved only to avoid a long replay.
     */
    private static List<GroupHost> byUrgency(HostedGroups groups) {
        return Stream.<Predicate<GroupHost>>of(
                        group -> replica(group).anyMatch(each -> each.applier.machineHasFailed()),
                        group -> !groups.storage().epochs.isBuiltIn(group.id),
                        group -> replica(group).anyMatch(Replica::owesLongReplay))
                .flatMap(urgent -> groups.all().stream().filter(urgent))
                .distinct()
                // The error of a failed node names its own cure.
                .filter(group -> Stream.of(Condition.REMOVED, Condition.FAILED).noneMatch(group.conditions()::holds))
                .toList();
    }

    private void next() {
        GroupHost group = waiting.poll();
        if (group == null) {
            return;
        }
        Consumer<@Nullable String> ended = error -> loop.execute(() -> {
            unsaved.compute(group.name(), (name, before) -> error);
            finished();
            next();
        });
        replica(group)
                .findAny()
                .ifPresentOrElse(each -> each.saveState(ended), () -> ended.accept("the configuration is changing"));
    }

    private void finished() {
        if (--unfinished == 0) {
            over.complete(null);
        }
    }

    private void warn() {
        unsaved.keySet().stream()
                .collect(Collectors.groupingBy(unsaved::get, TreeMap::new, Collectors.toList()))
                .forEach((reason, names) -> LOG.warn(
                        "This stop has not saved the state of the groups {}, because {}. The next start executes their"
                                + " logs again, so changed code could change acknowledged results. Deploy code that"
                                + " changes results only as a new version() (docs/use/machine-failures.md).",
                        names,
                        reason));
    }
}
