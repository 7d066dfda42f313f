package io.concordat.net.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.error.ErrorCode;
import io.concordat.net.internal.handshake.ClientHandshake;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Many clients of one dialer take turns. */
class DialQueueTest {
    private final List<ClientHandshake.Result> begun = new ArrayList<>();
    private final List<String> results = new ArrayList<>();
    private final DialQueue queue = new DialQueue(begun::add);

    private void dial(int times) {
        for (int i = 0; i < times; i++) {
            queue.add(new ClientHandshake.Result() {
                @Override
                public void accepted(ChannelHandlerContext ctx, ClientHandshake hello, Hello theirs) {
                    results.add("accepted");
                }

                @Override
                public void refused(RejectReason refusal) {
                    results.add(refusal.message());
                }
            });
        }
    }

    @Test
    void aRefusalEndsAllWaitingAttemptsAndFreesOnePlace() {
        dial(DialQueue.IN_FLIGHT + 20);
        assertThat(begun).hasSize(DialQueue.IN_FLIGHT);

        begun.get(0).refused(new RejectReason(ErrorCode.BUSY, "no more connections"));
        assertThat(results).hasSize(21).containsOnly("no more connections");
        dial(2);
        assertThat(begun).hasSize(DialQueue.IN_FLIGHT + 1);
    }
}
