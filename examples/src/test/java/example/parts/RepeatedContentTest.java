package example.parts;

import static org.assertj.core.api.Assertions.assertThat;

import example.parts.Orders.Place;
import example.parts.Orders.Reply;
import example.parts.Orders.Request;
import example.parts.Orders.Several;
import io.concordat.api.Codec;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How request ids tell a repeat from other content, across versions and codecs. */
class RepeatedContentTest {
    private static final Place ORDER = new Place("a", 0);

    private final DirectCalls calls = new DirectCalls();

    /** The format of one version, as a program has it that has no {@code Since}. */
    private static class OneFormat implements Codec<Request> {
        private final Codec<Request> format;
        int decoded;

        OneFormat(String version) {
            this.format = Orders.CODEC.requests().asOf(version);
        }

        @Override
        public Bytes encode(Request value) {
            return format.encode(value);
        }

        @Override
        public Request decode(Bytes bytes) throws MalformedException {
            decoded++;
            return format.decode(bytes);
        }
    }

    private void upgradeTo(Codec<Request> requests) {
        calls.activate(new Orders("2", Orders.RETENTION, requests));
    }

    @Test
    void theSameBytesAreARepeatWithoutTheCodecOfTheFirstExecution() throws Exception {
        calls.clientVersion = "2";
        Reply first = calls.submit(ORDER);
        upgradeTo(new OneFormat("2"));

        assertThat(calls.submit(ORDER)).isEqualTo(first);
        calls.caller = "bank";
        assertThat(calls.submit(ORDER)).isEqualTo(Orders.REUSED);
    }

    @Test
    void theCodecOfAllVersionsIsAskedForTheEarlierFormat() throws Exception {
        Reply first = calls.submit(ORDER);
        upgradeTo(new OneFormat("2") {
            @Override
            public Codec<Request> asOf(String version) {
                return new OneFormat(version);
            }
        });
        calls.clientVersion = "2";

        assertThat(calls.submit(ORDER)).isEqualTo(first);
    }

    @Test
    void aValueInANewComponentIsOtherContent() throws Exception {
        calls.submit(ORDER);
        upgradeTo(Orders.CODEC.requests());
        calls.clientVersion = "2";

        assertThat(calls.submit(new Place("a", 0, 3))).isEqualTo(Orders.REUSED);
    }

    @Test
    void aComponentThatIsAddedWithSinceLeavesTheStateAsTheOlderProgramHasIt() throws Exception {
        Hash ofOlderProgram = stateAfterAnOrder(new OneFormat("1"));
        assertThat(stateAfterAnOrder(Orders.CODEC.requests())).isEqualTo(ofOlderProgram);
        assertThat(stateAfterAnOrder(new OneFormat("2"))).as("without Since").isNotEqualTo(ofOlderProgram);
    }

    private static Hash stateAfterAnOrder(Codec<Request> requests) throws Exception {
        DirectCalls member = new DirectCalls();
        member.activate(new Orders("1", Orders.RETENTION, requests));
        member.submit(ORDER);
        return member.state.root();
    }

    @Test
    void sinceIsNeededForOneRetentionAfterTheUpgrade() throws Exception {
        Reply first = calls.submit(ORDER);
        upgradeTo(Orders.CODEC.requests());
        calls.clientVersion = "2";
        calls.now = Orders.RETENTION.toNanos() - 1;
        Place later = new Place("b", 0);
        Reply second = calls.submit(later);
        assertThat(calls.submit(ORDER)).isEqualTo(first);

        upgradeTo(new OneFormat("2"));
        assertThat(calls.submit(ORDER)).as("dropped too early").isEqualTo(Orders.REUSED);
        calls.now++;
        assertThat(calls.submit(ORDER).count()).isEqualTo(3);
        assertThat(calls.submit(later)).isEqualTo(second);
    }

    @Test
    void aCommandIsNotReadAgainForEachOfItsIds() throws Exception {
        OneFormat codec = new OneFormat("2");
        upgradeTo(codec);
        for (int ids : new int[] {500, 501}) {
            codec.decoded = 0;
            calls.submit(
                    new Several(IntStream.range(0, ids).mapToObj(i -> "id" + i).toList()));
            assertThat(codec.decoded).as("to execute it, and to compare it").isEqualTo(2);
        }
    }
}
