package io.concordat.approval.internal;

import static io.concordat.approval.internal.Council.A;
import static io.concordat.approval.internal.Council.B;
import static io.concordat.approval.internal.Council.C;
import static io.concordat.approval.internal.Council.D;
import static io.concordat.approval.internal.Council.PRESENT;
import static io.concordat.approval.internal.Council.enrolling;
import static io.concordat.approval.internal.Council.key;
import static io.concordat.approval.internal.Council.revoking;
import static io.concordat.approval.internal.Council.voter;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.ApprovalRules;
import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.Invitation;
import io.concordat.config.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApprovalRulesTest {
    private static final Configuration NEXT = PRESENT.next();
    private static final EnrolledClient TOKEN = new Invitation(5, 1_000, true).enrolled(key(20));
    private static final EnrolledClient SECRET = new EnrolledClient(EnrolledClient.SECRET, key(21), true);

    @Test
    void theThresholdNeedsEnoughAdministratorsProvedKeysAndItsRevision() {
        assertThat(ChangeRules.violation(PRESENT, revoking(NEXT, A))).isNull();
        assertThat(ChangeRules.violation(PRESENT, revoking(revoking(NEXT, A), B)))
                .contains("administrators would be 2");
        assertThat(ApprovalRules.violation(NEXT.withSetting("tls", "false"))).contains("needs tls");
        assertThat(ApprovalRules.violation(NEXT.withRevision(6))).contains("revision 7");
    }

    @Test
    void neitherATokenNorASecretExistsBesideIt() {
        assertThat(ChangeRules.violation(PRESENT, enrolling(NEXT, TOKEN))).contains("no join tokens");
        assertThat(ChangeRules.violation(PRESENT, enrolling(NEXT.withProtocol("raft"), SECRET)))
                .contains("no secret");
    }

    @Test
    void raisingItEndsThemBoth() {
        Configuration raised = enrolling(enrolling(NEXT, TOKEN), SECRET).withMember(voter(5).asVoter(false));
        Configuration completed = ApprovalRules.withoutBearerKeys(raised.withSettings(Settings.NONE), raised);
        assertThat(completed.clients()).isEqualTo(NEXT.clients());
        assertThat(completed.roster()).isEqualTo(NEXT.roster());
    }

    @Test
    void administratorsWithoutRightsStayInEveryCharter() {
        Configuration next = NEXT;
        for (Bytes administrator : List.of(A, B, C, D)) {
            next = next.withRights(administrator, List.of());
        }
        assertThat(ChangeRules.violation(PRESENT, next)).isNull();
        assertThat(EpochStart.of(next.charterOf(1)).onlyKeys()).containsExactlyInAnyOrder(A, B, C, D);
        assertThat(next.charterOf(1).rights(A)).contains(List.of());
    }
}
