package example;

import example.Tender.Accepted;
import example.Tender.Bid;
import example.Tender.Declined;
import example.Tender.Late;
import example.Tender.Notices;
import example.Tender.Open;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.time.Duration;
import java.util.TreeMap;

/** A wrong {@link Tender}, which tests must expose: it turns the closing date into cluster time. */
final class TenderInClusterTime extends RecordMachine<Tender.Request> {
    TenderInClusterTime() {
        super(Tender.CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        StateMap<Long> deadlines = new StateMap<>(state, "deadlines", RecordCodec.of(Long.class));
        on.command(Open.class, (open, context) -> {
            if (deadlines.get(open.lot()) != null) {
                return new Declined("the lot exists");
            }
            Duration left = Duration.between(context.date(), open.closesAt());
            deadlines.put(open.lot(), context.clusterNanos() + left.toNanos());
            return new Accepted(context.date());
        });
        on.command(Bid.class, (bid, context) -> {
            Long deadline = deadlines.get(bid.lot());
            if (deadline == null) {
                return new Declined("no such lot");
            }
            return context.clusterNanos() < deadline ? new Accepted(context.date()) : new Late();
        });
        on.query(Notices.class, (query, context) -> new TreeMap<>());
    }
}
