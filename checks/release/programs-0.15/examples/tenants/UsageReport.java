package tenants;

import io.concordat.api.LeaderTask;
import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import java.time.Instant;
import java.util.function.Consumer;

/** The job of one tenant, which runs only at its leader. It reports the tenant's writes, as for a bill. */
public record UsageReport(Node node, String tenant, Consumer<Line> billing) implements LeaderTask {
    /** The receiver should ignore a line whose fence is below the greatest that it has seen for the tenant. */
    public record Line(Instant at, String tenant, long fence, long writes) {}

    @Override
    public void run(long fence) throws Exception {
        TypedGroup<Metadata.Request, Object> group = node.group(tenant, Metadata.CODEC);
        long reported = -1;
        while (true) {
            Instant now = Instant.now();
            // No message is needed: a job starts only when its member has executed all acknowledged commands.
            long writes = group.callStale(new Metadata.Get(""), 0).get().revision();
            if (writes != reported) {
                billing.accept(new Line(now, tenant, fence, writes));
                reported = writes;
            }
            Thread.sleep(10_000); // the end of the leadership interrupts it
        }
    }
}
