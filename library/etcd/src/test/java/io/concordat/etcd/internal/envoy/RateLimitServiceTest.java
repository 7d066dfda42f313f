package io.concordat.etcd.internal.envoy;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import io.concordat.api.Command;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.etcd.internal.wire.Envoy.Code;
import io.concordat.etcd.internal.wire.Envoy.RateLimitRequest;
import io.concordat.etcd.internal.wire.Envoy.RateLimitResponse;
import io.concordat.services.ServiceLink;
import io.concordat.services.internal.catalog.ServiceCatalog.LimiterProvider;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.RateLimit;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RateLimitServiceTest {
    private static final String ANN = "entries { key: 'user' value: 'ann' }";

    private final StateMachine machine = new LimiterProvider().create(Limits.DEFAULTS);
    private int revision = 4;
    private final ServiceLink link = ServiceLink.of(
            bytes -> completedFuture(new Outcome.Reply(machine.apply(new Call(bytes, revision)))),
            bytes -> completedFuture(new Outcome.Reply(machine.query(new Query(bytes, 1, 1)))));
    private final RateLimitService service = new RateLimitService(link);

    private record Call(Bytes bytes, int revision) implements Command {
        @Override
        public Bytes session() {
            return Bytes.EMPTY;
        }

        @Override
        public long number() {
            return 1;
        }

        @Override
        public long index() {
            return 1;
        }

        @Override
        public long clusterNanos() {
            return 1;
        }

        @Override
        public void emit(Bytes session, Bytes event) {}
    }

    @BeforeEach
    void storeLimit() {
        machine.open(new MerkleState());
        store("shop/user=*");
    }

    private void store(String pattern) {
        new LimiterClient(link)
                .store(pattern, RateLimit.of(10, Duration.ofHours(1)))
                .join();
    }

    private RateLimitResponse ask(String... descriptors) throws TextFormat.ParseException {
        String text = "domain: 'shop' descriptors { " + String.join(" } descriptors { ", descriptors) + " }";
        return service.decide(TextFormat.parse(text, RateLimitRequest.class)).join();
    }

    private int remaining(String descriptor) throws TextFormat.ParseException {
        return ask(descriptor).getStatuses(0).getLimitRemaining();
    }

    @Test
    void aCostCountsAlsoWhenItIsRefusedAndARefundIsGivenBack() throws Exception {
        assertThat(remaining(ANN + " hits_addend {}")).isEqualTo(10);
        assertThat(ask(ANN + " hits_addend { value: 15 }").getOverallCode()).isEqualTo(Code.OVER_LIMIT);
        assertThat(ask(ANN + " hits_addend {}").getOverallCode()).isEqualTo(Code.OVER_LIMIT);
        // A refused request without a cost adds nothing to the debt.
        assertThat(ask(ANN).getOverallCode()).isEqualTo(Code.OVER_LIMIT);
        assertThat(remaining(ANN + " hits_addend { value: 8 } is_negative_hits: true"))
                .isEqualTo(3);
    }

    @Test
    void noValueEscapesItsLimit() throws Exception {
        for (String value : new String[] {"x".repeat(300), "é".repeat(50_000), "\\377\\376", ",".repeat(200), "*"}) {
            String descriptor = "entries { key: 'user' value: '" + value + "' }";
            assertThat(remaining(descriptor)).isEqualTo(9);
            assertThat(remaining(descriptor)).isEqualTo(8);
            assertThat(remaining("entries { key: 'user' value: '" + value + "a" + value + "' }"))
                    .isEqualTo(9);
            assertThat(remaining("entries { key: 'user' value: '" + value + "b" + value + "' }"))
                    .isEqualTo(9);
        }
    }

    @Test
    void entriesAfterALongValueStillSelectTheLimit() throws Exception {
        store("shop/path=/*.png,verb=GET");
        assertThat(remaining("entries { key: 'path' value: '/" + "x".repeat(9_000)
                        + ".png' } entries { key: 'verb' value: 'GET' }"))
                .isEqualTo(9);
    }

    @Test
    void oneDescriptorOverItsLimitOutweighsTheFailureOfAnother() throws Exception {
        String unusable = "entries { key: 'a' } limit { requests_per_unit: 1 }";
        assertThatThrownBy(() -> ask(ANN, unusable)).hasMessageContaining("no known unit");
        assertThat(ask(unusable, ANN + " hits_addend { value: 10 }").getOverallCode())
                .isEqualTo(Code.OVER_LIMIT);
    }

    @Test
    void aGivenLimitMayLastSeveralUnits() throws Exception {
        RateLimitResponse response =
                ask(ANN + " limit { requests_per_unit: 1 unit: MINUTE unit_multiplier { value: 30 } }");
        assertThat(response.getStatuses(0).getDurationUntilReset().getSeconds()).isEqualTo(1_800);
        assertThat(response.getStatuses(0).getCurrentLimit().getRequestsPerUnit())
                .isEqualTo(2);
    }

    @Test
    void aClusterBeforeRevisionFourDemandsAnUpgrade() throws Exception {
        revision = 3;
        assertThatThrownBy(() -> ask(ANN)).hasMessageContaining("run `concordat upgrade`");
        revision = 4;
        assertThat(remaining(ANN)).isEqualTo(9);
    }
}
