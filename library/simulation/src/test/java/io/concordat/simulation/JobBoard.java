package io.concordat.simulation;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.RequestIds;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMap;
import io.concordat.api.Timers;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Jobs that workers take in several ways, and results that callers wait for. */
class JobBoard extends RecordMachine<JobBoard.Request> {
    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    /** The requests that all members have attempted. It is no field, which would count as a cache. */
    static final ThreadLocal<List<Request>> ATTEMPTS = ThreadLocal.withInitial(ArrayList::new);

    sealed interface Request {}

    record Add(long id, String skill) implements Request, Command.Returning<Void> {}

    /** Reads the range of all jobs. */
    record Take(String worker) implements Request, Command.Returning<Optional<Long>> {}

    /** Reads two counters, which have other values after each job. */
    record TakeNext() implements Request, Command.Returning<Optional<Long>> {}

    record TakeFor(String skill) implements Request, Command.Returning<Optional<Long>> {}

    /** Counts itself in the state, even if there is no job. */
    record TakeOnce(String id) implements Request, Command.Returning<Optional<Long>> {}

    record TakeAt(long clusterNanos) implements Request, Command.Returning<Optional<Long>> {}

    record Finish(long id, long afterMillis) implements Request, Command.Returning<Void> {}

    record Result(long id) implements Request, Query.Returning<Optional<String>> {}

    record Counter(String name) implements Request, Query.Returning<Long> {}

    JobBoard() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        SortedStateMap<Long, String> jobs = StateMap.sorted(state, "jobs", KeyCodec.LONG, Codec.UTF8);
        SortedStateMap<Long, String> results = StateMap.sorted(state, "results", KeyCodec.LONG, Codec.UTF8);
        StateMap<Long> counters = new StateMap<>(state, "counters", KeyCodec.LONG);
        Timers<Long> finishing = on.timers("finishing", KeyCodec.LONG, (id, due) -> results.put(id, "timer"));
        Function<String, Optional<Long>> take = skill -> jobs.entries(KeyRange.all()).stream()
                .filter(job -> job.getValue().startsWith(skill))
                .findFirst()
                .map(job -> {
                    jobs.remove(job.getKey());
                    counters.put("taken", counters.getOrDefault("taken", 0L) + 1);
                    return job.getKey();
                });
        on.voidCommand(Add.class, (add, context) -> {
            jobs.put(add.id(), add.skill());
            counters.put("added", counters.getOrDefault("added", 0L) + 1);
        });
        on.command(Take.class, (request, context) -> take.apply(""));
        on.command(TakeFor.class, (request, context) -> take.apply(request.skill()));
        on.command(
                TakeNext.class,
                (request, context) -> counters.getOrDefault("added", 0L) > counters.getOrDefault("taken", 0L)
                        ? take.apply("")
                        : Optional.empty());
        RequestIds ids = on.requestIds("ids", Duration.ofHours(1));
        on.command(TakeOnce.class, ids.of(TakeOnce::id, Optional.of(-1L)), (request, context) -> {
            counters.put("asked", counters.getOrDefault("asked", 0L) + 1);
            return take.apply("");
        });
        on.command(TakeAt.class, (request, context) -> Optional.of(context.clusterNanos())
                .filter(now -> now >= request.clusterNanos()));
        on.voidCommand(Finish.class, (finish, context) -> {
            if (finish.afterMillis() == 0) {
                results.put(finish.id(), "command");
            } else {
                finishing.after(finish.id(), Duration.ofMillis(finish.afterMillis()), context);
            }
        });
        on.query(Result.class, (result, context) -> Optional.ofNullable(results.get(result.id())));
        on.query(Counter.class, (counter, context) -> counters.getOrDefault(counter.name(), 0L));
    }

    @Override
    protected Object execute(Request command, Command context) {
        ATTEMPTS.get().add(command);
        return super.execute(command, context);
    }

    @Override
    protected Object answer(Request query, Query context) {
        ATTEMPTS.get().add(query);
        return super.answer(query, context);
    }
}
