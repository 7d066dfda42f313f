package io.concordat.benchmark.load;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The records and rules of a shop, which all systems run. They differ in how they encode and store the records. */
public interface Shop {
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

    @Nullable
    Order order(UUID id);

    void put(Order order);

    void put(Document document);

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
        Order order = order(((Advance) request).id());
        if (order == null) {
            return -1;
        }
        put(order.advanced());
        return order.changes() + 1;
    }
}
