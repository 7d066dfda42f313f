package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordCodecTest {
    sealed interface Request {
        record Transfer(String from, String to, long amount) implements Request {}

        record Balance(String account) implements Request {}

        sealed interface Admin extends Request {
            record Close(List<String> accounts, Map<String, Long> fees) implements Admin {}
        }
    }

    /** Transfer as an earlier version of the program had it. */
    sealed interface OldRequest {
        record Transfer(String from, String to) implements OldRequest {}
    }

    sealed interface NewRequest {
        record Transfer(String from, String to, long amount, String currency) implements NewRequest {
            public Transfer {
                currency = currency == null ? "EUR" : currency;
            }
        }
    }

    private static final Codec<Request> CODEC = RecordCodec.of(Request.class);

    @Test
    void recordsOfASealedInterfaceComeBackEqual() throws MalformedException {
        for (Request request : List.of(
                new Request.Transfer("alice", "bob", Long.MAX_VALUE),
                new Request.Balance("ä"),
                new Request.Admin.Close(List.of("a", "b"), Map.of("x", 1L)))) {
            assertThat(CODEC.decode(CODEC.encode(request))).isEqualTo(request);
        }
    }

    @Test
    void aNewComponentHasItsDefaultInOldBytesAndIsSkippedByOldReaders() throws MalformedException {
        Codec<NewRequest> now = RecordCodec.of(NewRequest.class);
        Codec<OldRequest> before = RecordCodec.of(OldRequest.class);
        Bytes old = CODEC.encode(new Request.Transfer("a", "b", 5));
        assertThat(now.decode(old)).isEqualTo(new NewRequest.Transfer("a", "b", 5, "EUR"));
        assertThat(before.decode(old)).isEqualTo(new OldRequest.Transfer("a", "b"));
    }

    @Test
    void equalMapsGiveEqualBytes() {
        Map<String, Long> forward = new HashMap<>(4);
        Map<String, Long> backward = new HashMap<>(1_000);
        for (long i = 0; i < 50; i++) {
            forward.put("k" + i, i);
            backward.put("k" + (49 - i), 49 - i);
        }
        assertThat(CODEC.encode(new Request.Admin.Close(List.of(), forward)))
                .isEqualTo(CODEC.encode(new Request.Admin.Close(List.of(), backward)));
    }

    @Test
    void anythingElseIsMalformed() {
        Bytes valid = CODEC.encode(new Request.Transfer("alice", "bob", 7));
        assertThatThrownBy(() -> CODEC.decode(Bytes.EMPTY)).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> CODEC.decode(Bytes.concat(valid, valid))).isInstanceOf(MalformedException.class);
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = valid.toArray();
            for (int flips = random.nextInt(4); flips >= 0; flips--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                CODEC.decode(Bytes.wrap(bytes));
            } catch (MalformedException expected) {
                assertThat(expected).hasMessageContaining("Request");
            }
        }
    }

    sealed interface Mixed {
        sealed interface Accounts extends Mixed {
            record Remove(String id) implements Accounts {}
        }

        sealed interface Users extends Mixed {
            record Remove(String id) implements Users {}
        }
    }

    @Test
    void recordsThatWouldBeReadAsEachOtherAreRefused() {
        assertThatThrownBy(() -> RecordCodec.of(Mixed.class).encode(new Mixed.Users.Remove("7")))
                .hasStackTraceContaining("have the same simple name");
    }

    record Price(BigDecimal amount, String name) {}

    /** In this form a few kilobytes can stand for gigabytes. */
    @Test
    void referencesToStringsAreRefused() {
        Bytes encoded = RecordCodec.of(Price.class).encode(new Price(BigDecimal.ONE, "x"));
        Bytes namespace = Bytes.concat(Bytes.fromHex("d90100"), encoded);
        assertThatThrownBy(() -> RecordCodec.of(Price.class).decode(namespace)).hasMessageContaining("references");
    }

    @Test
    void aDecimalThatTakesMinutesToAddIsRefused() {
        Bytes hostile = Bytes.fromHex("bf66616d6f756e74c4821a05f5e10001ff");
        assertThatThrownBy(() -> RecordCodec.of(Price.class).decode(hostile)).hasMessageContaining("exponent");
    }

    /**
     * Jackson can keep the names of fields in one table for the process, and fails when too many have the same hash.
     * Then a replica that has read some more requests than another one refuses what the other one executes.
     */
    @Test
    void earlierRequestsDoNotChangeTheResultOfLaterOnes() throws Exception {
        List<Bytes> names = namesOfOneHash(1_200);
        for (int from = 0; from < names.size(); from += 300) {
            ByteWriter request = new ByteWriter(4_000).raw(Bytes.fromHex("bf646e616d656178"));
            names.subList(from, from + 300)
                    .forEach(name -> request.u8(0x68).raw(name).u8(0));
            Price price = RecordCodec.of(Price.class).decode(request.u8(0xff).toBytes());
            assertThat(price.name()).isEqualTo("x");
        }
    }

    /** Names of 8 bytes with equal hashes in Jackson's ByteQuadsCanonicalizer. */
    private static List<Bytes> namesOfOneHash(int count) {
        Map<Integer, Integer> byHash = new HashMap<>();
        for (int i = 0; i < 1 << 20; i++) {
            int quad = quad(i);
            int hash = quad + (quad >>> 15);
            byHash.put(hash ^ (hash >>> 9), quad);
        }
        int wanted = byHash.keySet().iterator().next() + 33 * quad(54_321);
        List<Bytes> found = new ArrayList<>();
        for (int i = 0; found.size() < count; i++) {
            Integer first = byHash.get(wanted - 33 * quad(i));
            if (first != null) {
                found.add(new ByteWriter(8).u32(first).u32(quad(i)).toBytes());
            }
        }
        return found;
    }

    private static int quad(int number) {
        int quad = 0;
        for (int i = 0; i < 4; i++) {
            quad = (quad << 8) | ('0' + ((number >> (6 * i)) & 63));
        }
        return quad;
    }
}
