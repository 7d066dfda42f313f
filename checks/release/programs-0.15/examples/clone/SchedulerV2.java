package example;

import io.concordat.api.Index;
import io.concordat.api.KeyedState;
import io.concordat.records.RecordKeyCodec;
import java.util.Optional;

/** Adds an index to {@link Scheduler}. The engine fills it with the existing jobs, while commands go on. */
public final class SchedulerV2 extends Scheduler {
    @Override
    public String version() {
        return "2";
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        super.open(state, on);
        Index<String, Job> byPayload = jobs.index("byPayload", RecordKeyCodec.of(String.class), Job::payload);
        on.query(
                CountPayload.class,
                (count, context) -> byPayload.isReady()
                        ? Optional.of(byPayload.at(count.payload()).count())
                        : Optional.empty());
    }
}
