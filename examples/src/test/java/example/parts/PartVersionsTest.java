package example.parts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.PartyOutboxes;
import io.concordat.api.StateMap;
import io.concordat.api.StateOutbox;
import io.concordat.api.Timers;
import io.concordat.api.internal.OldRevisionCall;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.Schema;
import io.concordat.bytes.Bytes;
import io.concordat.records.RecordCodec;
import io.concordat.records.Since;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A build that contains version 2 stores, while version 1 is active, the bytes of the build that did not. */
class PartVersionsTest {
    record Old(long cents) {}

    record Account(long cents, @Since("2") int tier) {}

    private static final Codec<Account> ACCOUNTS = RecordCodec.of(Account.class);
    private static final Account PLAIN = new Account(5, 0);

    enum Part {
        MAP,
        TIMERS,
        OUTBOX,
        PARTY_OUTBOXES;

        <T> BiConsumer<T, DirectCalls> open(KeyedState state, Codec<T> codec) {
            switch (this) {
                case MAP -> {
                    var map = new StateMap<>(state, "p", codec);
                    return (value, context) -> map.put("", value);
                }
                case TIMERS -> {
                    var timers = new Timers<>(state, "p", codec, (key, at) -> {});
                    return (value, context) -> timers.after(value, Duration.ZERO, context);
                }
                case OUTBOX -> {
                    return new StateOutbox<>(state, "p", codec)::add;
                }
                default -> {
                    var outboxes = new PartyOutboxes<>(state, "p", codec, context -> null);
                    return (value, context) -> outboxes.add("a", value, context);
                }
            }
        }

        <T> List<Bytes> stored(String version, Codec<T> codec, T value) {
            DirectCalls calls = new DirectCalls();
            OpenCall.fill(new Schema(Schema.Host.WRITING, () -> version), () -> open(calls.state, codec)
                    .accept(value, calls));
            List<Bytes> entries = new ArrayList<>();
            calls.state.scan(KeyRange.all(), (key, bytes) -> entries.add(key) && entries.add(bytes));
            return entries;
        }

        List<Bytes> ofTheOldBuild() {
            return stored("1", RecordCodec.of(Old.class), new Old(5));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPartAppliesTheVersionOfItsMachine(Part part) {
        assertThat(part.stored("1", ACCOUNTS, PLAIN)).isNotEmpty().isEqualTo(part.ofTheOldBuild());
        assertThat(part.stored("2", ACCOUNTS, PLAIN)).isNotEqualTo(part.ofTheOldBuild());
        assertThatThrownBy(() -> part.stored("1", ACCOUNTS, new Account(5, 1))).hasMessageContaining("in version 1");
    }

    @ParameterizedTest
    @EnumSource
    void aCodecOfAnEarlierVersionStaysAsItIs(Part part) {
        assertThat(part.stored("2", ACCOUNTS.asOf("1"), PLAIN)).isEqualTo(part.ofTheOldBuild());
    }

    @ParameterizedTest
    @EnumSource
    void revision10StoresWhatItDidAndHoldsTheNextRevisionBack(Part part) {
        List<String> outdated = new ArrayList<>();
        OldRevisionCall old = new OldRevisionCall(10, what -> {}, what -> {}, outdated::add);
        assertThat(old.<List<Bytes>, RuntimeException>run(() -> part.stored("1", ACCOUNTS.asOf("1"), PLAIN)))
                .isEqualTo(part.ofTheOldBuild());
        assertThat(outdated).isEmpty();
        assertThat(old.<List<Bytes>, RuntimeException>run(() -> part.stored("1", ACCOUNTS, PLAIN)))
                .isEqualTo(part.stored("2", ACCOUNTS, PLAIN));
        assertThat(outdated).isNotEmpty().allMatch(text -> text.contains("Account.tier"));
    }
}
