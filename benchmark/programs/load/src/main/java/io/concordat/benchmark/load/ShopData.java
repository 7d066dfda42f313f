package io.concordat.benchmark.load;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** Generates what a shop stores. Writes replace records, so the state keeps its size of 50 to 60 MB. */
enum ShopData {
    ORDERS(200_000, 1_000) {
        @Override
        Shop.Request create(int number) {
            List<Shop.Line> lines = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                BigDecimal price = BigDecimal.valueOf(199 + number % 5_000, 2);
                lines.add(new Shop.Line("article-" + (number + i) % 977, i + 1, price));
            }
            Map<String, String> tags = Map.of("channel", "web", "region", "north");
            String customer = "customer-" + number % 9_973;
            return new Shop.Place(
                    new Shop.Order(id(number), customer, Instant.now(), Shop.Status.OPEN, lines, tags, 0));
        }

        @Override
        Shop.Request change(int number) {
            return ThreadLocalRandom.current().nextBoolean() ? create(number) : new Shop.Advance(id(number));
        }
    },
    DOCUMENTS(500, 20) {
        @Override
        Shop.Request create(int number) {
            int start = ThreadLocalRandom.current().nextInt(LETTERS.length() - DOCUMENT_BYTES);
            String text = LETTERS.substring(start, start + DOCUMENT_BYTES);
            return new Shop.Save(new Shop.Document(id(number), "document-" + number, Instant.now(), text));
        }
    };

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

    abstract Shop.Request create(int number);

    Shop.Request change(int number) {
        return create(number);
    }

    /** Scattered over the whole range, as random ids are. */
    private static UUID id(int number) {
        return new UUID(number * 0x9E3779B97F4A7C15L, number);
    }
}
