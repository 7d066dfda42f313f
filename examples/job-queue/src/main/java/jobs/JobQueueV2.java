package jobs;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.StateTimers;
import java.util.List;

public final class JobQueueV2 extends JobQueue {
    private final String version;
    private StateTimers deadlines;

    public JobQueueV2(String version) {
        this.version = version;
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public void open(KeyedState state) {
        super.open(state);
        deadlines = new StateTimers(state, "deadlines");
    }

    @Override
    protected Reply execute(Request command, Command context) {
        if (command instanceof Deadline deadline) {
            long due = context.clusterNanos() + deadline.seconds() * 1_000_000_000L;
            deadlines.set(Long.toString(deadline.number()), due);
            return new Reply(List.of());
        }
        return command instanceof Cancel cancel ? remove(cancel.number()) : super.execute(command, context);
    }

    @Override
    public long nextDeadline() {
        return deadlines.nextDeadline();
    }

    @Override
    public void expire(Expiry due) {
        deadlines.expire(due, number -> {
            Job late = waiting.get(Long.parseLong(number));
            if (late == null && !version.equals("2")) {
                return; // since 2.1: the job was taken in time
            }
            Add alert = new Add("alert: " + late.task());
            publishChange(due, alert, add(alert)); // listeners get it like a command
        });
    }
}
