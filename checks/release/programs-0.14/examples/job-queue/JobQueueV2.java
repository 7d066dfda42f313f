package jobs;

import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.StateTimers;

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
    protected void open(KeyedState state, Handlers on) {
        super.open(state, on);
        deadlines = new StateTimers(state, "deadlines");
        on.command(Cancel.class, (cancel, context) -> remove(cancel.number()));
        on.voidCommand(Deadline.class, (deadline, context) -> {
            long due = context.clusterNanos() + deadline.seconds() * 1_000_000_000L;
            deadlines.set(Long.toString(deadline.number()), due);
        });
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
            publish(due, alert, add(alert)); // listeners get it like a command
        });
    }
}
