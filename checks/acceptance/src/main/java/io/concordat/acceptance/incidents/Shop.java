package io.concordat.acceptance.incidents;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.StateTimers;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.util.Random;

/** A machine with ordinary mistakes, and no code for monitoring. */
@SuppressWarnings("NullAway.Init") // open() is called first
public final class Shop extends RecordMachine<Shop.Request> {
    public sealed interface Request {}

    public record Pay(String account, long amount) implements Request, Command.Returning<Result> {}

    public record Order(int first, int count) implements Request, Command.Returning<Long> {}

    public record Report(String customer, int passes) implements Request, Query.Returning<Long> {}

    public record Remind(String customer) implements Request, Command.Returning<Void> {}

    public record Browse(int cart) implements Request, Command.Returning<Void> {}

    public record Attach(int first, int count) implements Request, Command.Returning<Void> {}

    public record Fetch(int seed, int among) implements Request, Query.Returning<Long> {}

    public sealed interface Result {}

    public record Paid() implements Result {}

    public record Declined(String account) implements Result {}

    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    private StateMap<Long> orders;
    private StateTimers reminders;

    Shop() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var balances = new StateMap<>(state, "balances", RecordCodec.of(Long.class));
        var carts = new StateMap<>(state, "carts", Codec.UTF8);
        var files = new StateMap<>(state, "files", RecordCodec.of(byte[].class));
        orders = new StateMap<>(state, "orders", RecordCodec.of(Long.class));
        reminders = new StateTimers(state, "reminders");
        on.command(Pay.class, (pay, context) -> {
            if (pay.amount() > 100) {
                return new Declined(pay.account());
            }
            balances.put(pay.account(), balances.getOrDefault(pay.account(), 0L) + pay.amount());
            return new Paid();
        });
        on.command(Order.class, (order, context) -> {
            for (int i = 0; i < order.count(); i++) {
                orders.put("order-" + (order.first() + i), 1L);
            }
            return total(1);
        });
        on.query(Report.class, (report, context) -> total(report.passes()));
        on.voidCommand(Remind.class, (remind, context) -> reminders.set(remind.customer(), context.clusterNanos()));
        on.voidCommand(Browse.class, (browse, context) -> carts.put("cart-" + browse.cart(), "item ".repeat(40)));
        on.voidCommand(Attach.class, (attach, context) -> {
            byte[] content = new byte[16_000];
            new Random(attach.first()).nextBytes(content);
            for (int i = 0; i < attach.count(); i++) {
                files.put("file-" + (attach.first() + i), content);
            }
        });
        on.query(Fetch.class, (fetch, context) -> new Random(fetch.seed())
                .ints(100, 0, fetch.among())
                .mapToLong(i -> files.getOrDefault("file-" + i, new byte[0]).length)
                .sum());
    }

    private long total(int passes) {
        long[] sum = {0};
        for (int pass = 0; pass < passes; pass++) {
            orders.forEach(KeyRange.all(), (key, amount) -> sum[0] += amount);
        }
        return sum[0];
    }

    @Override
    public long nextDeadline() {
        return reminders.nextDeadline();
    }

    @Override
    public void expire(Expiry due) {
        reminders.expire(due, customer -> total(5));
    }
}
