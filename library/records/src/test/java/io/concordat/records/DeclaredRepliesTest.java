package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.api.internal.RepliesByRequest;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DeclaredRepliesTest {
    private static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    record Job(long number, @Since("2") int priority) {}

    record Page<E>(List<E> items) {}

    sealed interface Result<E> {}

    record Found<E>(E value) implements Result<E> {}

    record Refused<E>(String reason) implements Result<E> {}

    sealed interface Request {}

    /** Its only component has the type of its reply. */
    sealed interface Echo<R> extends Request, Command.Returning<R> {
        R value();
    }

    record OfList(List<Job> value) implements Echo<List<Job>> {}

    record OfOptional(Optional<List<Long>> value) implements Echo<Optional<List<Long>>> {}

    record OfMap(Map<String, BigDecimal> value) implements Echo<Map<String, BigDecimal>> {}

    record OfSet(Set<Job> value) implements Echo<Set<Job>> {}

    record OfPage(Page<Job> value) implements Echo<Page<Job>> {}

    record OfResult(Result<Job> value) implements Echo<Result<Job>> {}

    record OfWildcard(List<? extends Job> value) implements Echo<List<? extends Job>> {}

    enum Switch implements Request, Query.Returning<Boolean> {
        WITH_BODY {}
    }

    static List<Echo<?>> echoes() {
        Job job = new Job(1, 2);
        return List.of(
                new OfList(List.of(job)),
                new OfList(Arrays.asList(job, null)),
                new OfOptional(Optional.of(List.of(1L))),
                new OfMap(Map.of("b", BigDecimal.TEN, "a", BigDecimal.ONE)),
                new OfSet(Set.of(new Job(2, 0), job)),
                new OfPage(new Page<>(List.of(job))),
                new OfResult(new Found<>(job)),
                new OfResult(new Refused<>("full")),
                new OfWildcard(List.of(job)));
    }

    @ParameterizedTest
    @MethodSource("echoes")
    void aReplyComesBackEqualAndHasTheBytesOfAComponentOfItsType(Echo<?> echo) throws MalformedException {
        Bytes request = CODEC.requests().encode(echo);
        Codec<Object> replies = RepliesByRequest.ofEncoded(CODEC, request);
        Bytes reply = replies.encode(echo.value());

        assertThat(replies.decode(reply)).isEqualTo(echo.value());
        assertThat(request.toHex()).endsWith(Bytes.utf8("value").toHex() + reply.toHex() + "ffff");
    }

    @Test
    void anEmptyOptionalDiffersFromANullReply() throws MalformedException {
        Codec<Object> replies = RepliesByRequest.ofClass(CODEC.replies(), OfOptional.class);
        Bytes empty = replies.encode(Optional.empty());

        assertThat(empty).isNotEqualTo(replies.nullBytes());
        assertThat(replies.decode(empty)).isEqualTo(Optional.empty());
    }

    @Test
    void anEnumConstantHasTheReplyOfItsEnum() {
        assertThat(RepliesByRequest.of(CODEC.replies(), Switch.WITH_BODY)).isSameAs(RecordCodec.of(Boolean.class));
    }

    @Test
    void anEarlierVersionLeavesOutLaterComponentsOfAReply() {
        Codec<Object> first = RepliesByRequest.ofClass(CODEC.replies().asOf("1"), OfList.class);

        assertThat(first.encode(List.of(new Job(1, 0))).toHex())
                .doesNotContain(Bytes.utf8("priority").toHex());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> first.encode(List.of(new Job(1, 5))))
                .withMessageContaining("in version 1");
    }
}
