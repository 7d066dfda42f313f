package io.concordat.client.internal.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.client.ReceiptFixture;
import io.concordat.client.internal.group.Proofs.ReceiptCollector;
import io.concordat.config.Limits;
import io.concordat.protocol.Receipt;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Collects a receipt while some members are Byzantine or have deleted their part. */
class ReceiptCollectorTest {
    private static final Receipt.Check CHECK = ReceiptFixture.CHECK;
    private final ReceiptCollector parts = new ReceiptCollector(part -> CHECK, 4);

    private String add(Receipt part) {
        return parts.add(part.encode(), Limits.DEFAULTS);
    }

    @Test
    void twoEqualPartsMakeAReceipt() throws Exception {
        assertThat(add(ReceiptFixture.by("42", 3))).isEmpty();
        assertThat(parts.whole()).isNotDone();
        assertThat(add(ReceiptFixture.by("42", 1))).isEmpty();
        assertThat(CHECK.validate(parts.whole().get())).isNull();
    }

    @Test
    void aPartThatOvertakesTheDecidingOneMakesAValidReceipt() throws Exception {
        assertThat(add(ReceiptFixture.by("42", 3))).isEmpty();
        assertThat(parts.joined(ReceiptFixture.by("42", 1))).isNotNull();
        assertThat(add(ReceiptFixture.by("42", 2))).isEmpty();
        assertThat(CHECK.validate(parts.whole().get())).isNull();
    }

    @Test
    void repeatedAndFalsePartsDoNotCount() throws Exception {
        assertThat(add(ReceiptFixture.by("42", 3))).isEmpty();
        assertThat(add(ReceiptFixture.by("42", 3))).isEmpty();
        assertThat(add(ReceiptFixture.by("43", 2)))
                .as("a signed but false reply")
                .isEmpty();
        assertThat(parts.whole()).isNotDone();
        Receipt forged = ReceiptFixture.by("42", 4);
        assertThat(add(forged.with(List.of(new Receipt.SignedReply(4, Bytes.wrap(new byte[64]))))))
                .contains("node 4 has not signed");
        assertThat(parts.add(Bytes.utf8("rubbish"), Limits.DEFAULTS)).contains("cannot be read");
        assertThat(parts.whole()).isNotDone();
        assertThat(add(ReceiptFixture.by("42", 1))).isEmpty();
        assertThat(parts.whole().get().outcome().bytes()).isEqualTo(Bytes.utf8("42"));
    }

    @Test
    void withTooFewPartsItFailsAndNamesTheNodes() throws Exception {
        assertThat(add(ReceiptFixture.by("42", 3))).isEmpty();
        parts.settled(3, "");
        parts.settled(1, "asleep");
        parts.settled(2, "gone");
        assertThat(parts.whole()).isNotDone();
        parts.settled(4, "its part cannot be read");
        assertThatThrownBy(() -> parts.whole().join())
                .hasMessageContaining("NO_RECEIPT")
                .hasMessageContaining("1=asleep")
                .hasMessageContaining("2=gone");
    }
}
