package jobs;

import io.concordat.api.Expiry;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyedState;
import io.concordat.api.Timers;
import java.time.Duration;

public final class JobQueueV2 extends JobQueue {
    private final String version;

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
        Timers<Long> deadlines = on.timers("deadlines", KeyCodec.LONG, this::missed);
        on.command(Cancel.class, (cancel, context) -> remove(cancel.number()));
        on.voidCommand(Deadline.class, (deadline, context) -> {
            deadlines.after(deadline.number(), Duration.ofSeconds(deadline.seconds()), context);
        });
    }

    private void missed(long number, Expiry due) {
        Job late = waiting.get(number);
        if (late == null && !version.equals("2")) {
            return; // since 2.1: the job was taken in time
        }
        Add alert = new Add("alert: " + late.task());
        publish(due, alert, add(alert)); // listeners get it like a command
    }
}
