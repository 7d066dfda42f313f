package io.concordat.approval.internal;

import static io.concordat.approval.internal.Council.A;
import static io.concordat.approval.internal.Council.B;
import static io.concordat.approval.internal.Council.C;
import static io.concordat.approval.internal.Council.D;
import static io.concordat.approval.internal.Council.PRESENT;
import static io.concordat.approval.internal.Council.enrolling;
import static io.concordat.approval.internal.Council.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.parts.Threshold;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ApprovalBookTest {
    private static final Configuration NEXT = PRESENT.next();

    private long now;
    private final ApprovalBook book = new ApprovalBook(() -> now);

    private boolean sufficesAfter(Configuration next, Bytes... keys) {
        Stream.of(keys).forEach(key -> book.approve(key, next));
        return book.standing(PRESENT).suffice(PRESENT, next);
    }

    @Test
    void onlyDistinctAdministratorsOfTheSameConfigurationCount() {
        book.approve(D, NEXT.withProtocol("raft"));
        assertThat(sufficesAfter(NEXT, A, A, B, key(99))).isFalse();
        assertThat(sufficesAfter(NEXT, C)).isTrue();
    }

    @Test
    void aChangeSuppliesNeitherItsThresholdNorItsApprovers() {
        assertThat(sufficesAfter(NEXT.withSetting(Threshold.KEY, "1"), A)).isFalse();
        assertThat(sufficesAfter(enrolling(NEXT, new EnrolledClient("e", key(15), true)), A, B, key(15)))
                .isFalse();
    }

    @Test
    void anApprovalLastsADay() {
        book.approve(A, NEXT);
        now = Duration.ofHours(23).toNanos();
        assertThat(sufficesAfter(NEXT, B, C)).isTrue();
        now = Duration.ofHours(24).toNanos();
        assertThat(book.standing(PRESENT).byKey()).containsOnlyKeys(B, C);
    }

    @Test
    void anApprovalEndsWithItsWithdrawalTheNextOneOrTheEpoch() {
        assertThat(sufficesAfter(NEXT, A, B, C)).isTrue();
        book.withdraw(A, null);
        book.withdraw(B, Hash.ZERO);
        book.approve(C, NEXT.withProtocol("raft"));
        assertThat(book.standing(PRESENT).approvers(PRESENT, NEXT.digest()))
                .extracting(EnrolledClient::name)
                .containsExactly("b");
        assertThat(book.standing(NEXT).byKey()).isEmpty();
    }
}
