package io.concordat.benchmark.load;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** Generates what a shop stores. Writes replace records, or add as many as they take, so the state keeps its size. */
enum ShopData {
    QUEUE(20_000, 1_000),
    ORDERS(200_000, 1_000),
    DOCUMENTS(500, 20);

    private static final int DOCUMENT_BYTES = 100_000;

    /** Random, so that no system gains much from compression. */
    private static final String LETTERS = new Random(1)
            .ints(10L * DOCUMENT_BYTES, 'a', 'z' + 1)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();

    final int records;

    /** Divides the number of records. */
    final int createdAtOnce;

    ShopData(int records, int createdAtOnce) {
        this.records = records;
        this.createdAtOnce = createdAtOnce;
    }

    Shop.Request create(int number) {
        return switch (this) {
            case QUEUE -> new Shop.Enqueue(order(id(ThreadLocalRandom.current().nextLong()), number));
            case ORDERS -> new Shop.Place(order(id(number), number));
            case DOCUMENTS -> new Shop.Save(document(number));
        };
    }

    Shop.Request change(int number) {
        boolean creates = ThreadLocalRandom.current().nextBoolean();
        return switch (this) {
            case QUEUE -> creates ? create(number) : new Shop.Take();
            case ORDERS -> creates ? create(number) : new Shop.Advance(id(number));
            case DOCUMENTS -> create(number);
        };
    }

    private static Shop.Order order(UUID id, int number) {
        List<Shop.Line> lines = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            BigDecimal price = BigDecimal.valueOf(199 + number % 5_000, 2);
            lines.add(new Shop.Line("article-" + (number + i) % 977, i + 1, price));
        }
        Map<String, String> tags = Map.of("channel", "web", "region", "north");
        return new Shop.Order(id, "customer-" + number % 9_973, Instant.now(), Shop.Status.OPEN, lines, tags, 0);
    }

    private static Shop.Document document(int number) {
        int start = ThreadLocalRandom.current().nextInt(LETTERS.length() - DOCUMENT_BYTES);
        String text = LETTERS.substring(start, start + DOCUMENT_BYTES);
        return new Shop.Document(id(number), "document-" + number, Instant.now(), text);
    }

    /** Scattered over the whole range, as random ids are. */
    private static UUID id(long number) {
        return new UUID(number * 0x9E3779B97F4A7C15L, number);
    }
}
