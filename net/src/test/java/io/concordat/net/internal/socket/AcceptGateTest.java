package io.concordat.net.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.platform.internal.DescriptorBudget;
import io.concordat.platform.internal.DescriptorBudget.Port;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class AcceptGateTest {
    @Test
    void connectionsBeyondTheBudgetAreClosedUntilAnotherOneEnds() {
        EmbeddedChannel listening =
                new EmbeddedChannel(new AcceptGate(new DescriptorBudget(() -> 2, () -> 0), Port.CLIENT));
        EmbeddedChannel first = new EmbeddedChannel();
        EmbeddedChannel refused = new EmbeddedChannel();
        EmbeddedChannel later = new EmbeddedChannel();

        listening.writeInbound(first, refused);
        first.finish();
        listening.writeInbound(later);

        assertThat(refused.isOpen()).isFalse();
        assertThat(listening.inboundMessages()).containsExactly(first, later);
    }
}
