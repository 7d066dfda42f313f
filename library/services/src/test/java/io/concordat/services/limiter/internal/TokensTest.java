package io.concordat.services.limiter.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Renewed.Granted;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client spends only tokens that the group still reserves for it. */
class TokensTest {
    private final LocalTokens tokens = new LocalTokens(Bytes.utf8("api"), 0, due -> {});

    private void granted(long answeredAt) {
        CompletableFuture<Void> unused = tokens.answered(tokens.request(0, true), new Granted(0, 10, 0), answeredAt);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000_000_000})
    void aReservationCountsFromTheRequestHoweverLateTheAnswerIs(long answeredAt) {
        granted(answeredAt);

        assertThat(tokens.spend(1, LocalTokens.USABLE_NANOS - 1)).isTrue();
        assertThat(tokens.spend(1, LocalTokens.USABLE_NANOS)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void returnedTokensAreSpentOnlyIfTheRequestWasCertainlyNotExecuted(boolean certain) {
        granted(0);
        CompletableFuture<Void> givenBack = tokens.giveBack(1);
        Renew.Share request = tokens.request(1, true);
        assertThat(request.returned()).isEqualTo(10);

        assertThat(tokens.failed(request, certain, 2)).isSameAs(givenBack);

        assertThat(tokens.spend(1, 3)).isEqualTo(certain);
    }
}
