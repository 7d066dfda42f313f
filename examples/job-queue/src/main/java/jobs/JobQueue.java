package jobs;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;
import io.concordat.records.Since;
import java.util.List;
import java.util.Map;

public class JobQueue extends TypedStateMachine<JobQueue.Request, JobQueue.Reply> {
    public sealed interface Request {}

    public record Add(String task) implements Request {}

    public record Take() implements Request {}

    public record Waiting() implements Request {}

    @Since("2")
    public record Cancel(long number) implements Request {}

    @Since("2")
    public record Deadline(long number, int seconds) implements Request {}

    public record Job(long number, String task) {}

    /** The jobs that a request has added, removed or found. */
    public record Reply(List<Job> jobs) {}

    public static final Codec.Pair<Request, Reply> CODEC = RecordCodec.pair(Request.class, Reply.class);

    protected SortedStateMap<Long, Job> waiting;
    private StateMap<Long> counts;

    public JobQueue() {
        super(CODEC);
    }

    @Override
    public void open(KeyedState state) {
        waiting = StateMap.sorted(state, "waiting", KeyCodec.LONG, RecordCodec.of(Job.class).asOf(version()));
        counts = new StateMap<>(state, "counts", RecordCodec.of(Long.class));
    }

    @Override
    protected Reply execute(Request command, Command context) {
        if (command instanceof Add add) {
            return add(add);
        }
        if (command instanceof Take) {
            Map.Entry<Long, Job> oldest = waiting.first(KeyRange.all());
            return oldest == null ? new Reply(List.of()) : remove(oldest.getKey());
        }
        throw new IllegalArgumentException(command + " is a query");
    }

    protected Reply add(Add add) {
        Job job = new Job(counts.getOrDefault("added", 0L) + 1, add.task());
        counts.put("added", job.number());
        waiting.put(job.number(), job);
        return new Reply(List.of(job));
    }

    protected Reply remove(long number) {
        Job job = waiting.get(number);
        waiting.remove(number);
        return new Reply(job == null ? List.of() : List.of(job));
    }

    @Override
    protected Reply answer(Request query, Query context) {
        if (!(query instanceof Waiting)) {
            throw new IllegalArgumentException(query + " is a command");
        }
        List<Map.Entry<Long, Job>> oldest = waiting.entries(KeyRange.all().limit(100));
        return new Reply(oldest.stream().map(Map.Entry::getValue).toList());
    }
}
