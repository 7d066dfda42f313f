package io.concordat.benchmark.load;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The records and rules of a shop, which all systems run. They differ in how they encode and store the records. */
public interface Shop {
    /** How long an order may wait in the queue. No timer becomes due in a run. */
    long PATIENCE_NANOS = Duration.ofDays(1).toNanos();

    enum Status {
        OPEN,
        PAID,
        SHIPPED
    }

    record Line(String article, int count, BigDecimal price) {}

    record Order(
            UUID id,
            String customer,
            Instant placed,
            Status status,
            List<Line> lines,
            Map<String, String> tags,
            long changes) {
        public String keyByCustomer() {
            return customer + "/" + id;
        }

        Order advanced() {
            Status next = status == Status.OPEN ? Status.PAID : Status.SHIPPED;
            return new Order(id, customer, placed, next, lines, tags, changes + 1);
        }
    }

    record Document(UUID id, String title, Instant edited, String text) {}

    sealed interface Request {}

    record Place(Order order) implements Request {}

    record Advance(UUID id) implements Request {}

    record Save(Document document) implements Request {}

    record Enqueue(Order order) implements Request {}

    record Take() implements Request {}

    @Nullable
    Order order(UUID id);

    void put(Order order);

    void put(Document document);

    /** Stores the order, appends it to the queue, indexes it by its customer, and sets its timer. */
    void enqueue(Order order);

    /** Removes all that {@link #enqueue} has stored for the oldest order. Null if the queue is empty. */
    @Nullable
    Order take();

    /** Returns how often the order has changed, or -1 if it does not exist. For a document, it returns the length. */
    default long serve(Request request) {
        if (request instanceof Save save) {
            put(save.document());
            return save.document().text().length();
        }
        if (request instanceof Place place) {
            put(place.order());
            return 0;
        }
        if (request instanceof Enqueue enqueue) {
            enqueue(enqueue.order());
            return 0;
        }
        if (request instanceof Take) {
            Order oldest = take();
            return oldest == null ? -1 : oldest.changes();
        }
        Order order = order(((Advance) request).id());
        if (order == null) {
            return -1;
        }
        put(order.advanced());
        return order.changes() + 1;
    }
}
