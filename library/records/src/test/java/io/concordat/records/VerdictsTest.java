package io.concordat.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.cfg.PackageVersion;
import io.concordat.api.internal.OldRevisionCall;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.records.ChangedBytes.Big;
import io.concordat.records.ChangedBytes.Count;
import io.concordat.records.ChangedBytes.Text;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The build runs this class with the newest Jackson, and again with the one that {@code jackson.other} names. */
class VerdictsTest {
    private final List<String> reported = new ArrayList<>();

    /** If a new Jackson fails here, the stored verdicts stay: the codec needs a rule that keeps them. */
    @Test
    void changedBytesGetTheStoredVerdicts() {
        assertThat(PackageVersion.VERSION.toString()).startsWith(System.getProperty("concordat.jackson", "2."));
        StringBuilder summaries = new StringBuilder();
        ChangedBytes.values().forEach((type, value) -> summaries.append(summary(type, value)));

        assertThat(Path.of("src/test/resources/verdicts.txt"))
                .content(UTF_8)
                .isEqualToNormalizingNewlines(summaries.toString());
    }

    private static <T> String summary(Class<T> type, Object value) {
        RecordCodec<T> codec = RecordCodec.of(type);
        List<String> verdicts = ChangedBytes.of(codec.encode(type.cast(value))).stream()
                .map(bytes -> verdictOfRevisionNine(codec, bytes))
                .toList();
        return type.getSimpleName() + ": "
                + verdicts.stream().filter("refused"::equals).count() + " of " + verdicts.size() + " refused, "
                + Hash.of(Bytes.utf8(verdicts.toString())).bytes().slice(0, 8).toHex() + "\n";
    }

    /** Revision 10 differs from it only in refusing a float for a big number. */
    private static <T> String verdictOfRevisionNine(RecordCodec<T> codec, Bytes bytes) {
        String verdict = new OldRevisionCall(9, what -> {}).run(() -> verdict(codec, bytes));
        if (!verdict.equals(verdict(codec, bytes))) {
            assertThatThrownBy(() -> codec.decode(bytes)).hasMessageContaining("a big number is given as a float");
        }
        return verdict;
    }

    private static <T> String verdict(RecordCodec<T> codec, Bytes bytes) {
        try {
            return codec.encode(codec.decodeReportingSkips(bytes, (owner, name, blank) -> {}))
                    .toHex();
        } catch (MalformedException e) {
            return "refused";
        } catch (IllegalArgumentException e) {
            return "read, but cannot be written";
        }
    }

    /** Latin-1, Latin-1 that gives halves of surrogate pairs, and the two oddities of Java's modified UTF-8. */
    @ParameterizedTest
    @CsvSource({"64f16f206e, d97edc2e", "64f66e2061, de7adc21", "66eda0bdedb880, d83dde00", "62c080, 0000"})
    void invalidTextIsRefusedButKeepsItsMeaningInALogOfRevisionThree(String item, String chars) throws Exception {
        Bytes bytes = Bytes.fromHex("a16161" + item);

        assertThatThrownBy(() -> RecordCodec.of(Text.class).decode(bytes)).hasMessageContaining("not valid UTF-8");
        assertThat(decode(3, Text.class, bytes).a())
                .isEqualTo(ByteBuffer.wrap(Bytes.fromHex(chars).toArray())
                        .asCharBuffer()
                        .toString());
        assertThat(reported).containsExactly("in a Text, a text is not valid UTF-8");
    }

    @Test
    void aBigNumberKeepsItsSignInALogOfRevisionThree() throws Exception {
        assertThat(decode(3, Big.class, Bytes.fromHex("a16161c24180")).a()).isEqualTo(BigInteger.valueOf(-128));
        assertThat(reported).hasSize(1);
    }

    @Test
    void anUnusualConversionIsRefusedButStillMadeInALogOfRevisionFour() throws Exception {
        Bytes plusOneAsText = Bytes.fromHex("a16161622b31");

        assertThatThrownBy(() -> RecordCodec.of(Count.class).decode(plusOneAsText))
                .hasMessageContaining("unusual form");
        assertThat(decode(4, Count.class, plusOneAsText)).isEqualTo(new Count(1));
        assertThat(reported).hasSize(1);
    }

    @Test
    void bytesOnWhichAllVersionsAgreeAreNotReported() throws Exception {
        assertThat(decode(4, Count.class, Bytes.fromHex("a1616101"))).isEqualTo(new Count(1));
        assertThatThrownBy(() -> decode(4, Count.class, Bytes.fromHex("a16161")))
                .isInstanceOf(MalformedException.class);
        assertThat(reported).isEmpty();
    }

    record BigKeys(Map<BigInteger, String> whole, Map<BigDecimal, String> decimal) {}

    /** Release 0.4 has stored such values. Whether it could write the longest keys depended on its Jackson. */
    @ParameterizedTest
    @CsvSource({"1, 1000, 0", "1, -1000, 0", "2048, 2, 0", "7998, -1000, 1"})
    void everySupportedBigNumberStaysReadableAsAKey(int bits, int scale, int reportsInOldLog) throws Exception {
        BigInteger number = BigInteger.ONE.shiftLeft(bits).negate();
        BigKeys value = new BigKeys(Map.of(number, "a"), Map.of(new BigDecimal(number, scale), "b"));
        RecordCodec<BigKeys> codec = RecordCodec.of(BigKeys.class);
        Bytes bytes = codec.encode(value);

        assertThat(codec.decode(bytes)).isEqualTo(value);
        Throwable refusal = catchThrowable(() -> decode(4, BigKeys.class, bytes));
        assertThat(reported).as("the refusal: %s", refusal).hasSize(reportsInOldLog);
    }

    private <T> T decode(int revision, Class<T> type, Bytes bytes) throws MalformedException {
        return new OldRevisionCall(revision, reported::add)
                .run(() -> RecordCodec.of(type).decode(bytes));
    }
}
