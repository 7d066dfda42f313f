package io.concordat.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.parts.Revisions;
import java.util.List;
import org.junit.jupiter.api.Test;

class RevisionsTest {
    @Test
    void aReleasedRuleKeepsItsRevision() {
        assertThat(List.of(Revisions.COUNTER_WINDOWS, Revisions.BUCKET_PER_LIMIT))
                .containsOnly(3);
        assertThat(List.of(Revisions.RIGHTS, Revisions.LIMIT_WAIVERS, Revisions.ETCD_USERS, Revisions.ENVOY_COSTS))
                .containsOnly(4);
        assertThat(List.of(
                        Revisions.GROUP_TYPES,
                        Revisions.LEADER_PRIORITIES,
                        Revisions.ROTATION,
                        Revisions.SEALED_ETCD_TOKENS,
                        Revisions.ETCD_KEY_HASH,
                        Revisions.REGULAR_RECORDS))
                .containsOnly(5);
        assertThat(List.of(
                        Revisions.CHARTERS,
                        Revisions.STATE_OWNERS,
                        Revisions.SMALL_ENTRY_CHARGE,
                        Revisions.IMPORT_SNAPSHOTS))
                .containsOnly(6);
        assertThat(List.of(
                        Revisions.APPROVALS,
                        Revisions.CALLER_NAMES,
                        Revisions.SLOW_PRIMARIES,
                        Revisions.CHANGES_AS_EXECUTED,
                        Revisions.CHECKED_REPLAY,
                        Revisions.STORE_UNDO))
                .containsOnly(7);
        assertThat(List.of(
                        Revisions.UNEXECUTED_BOUND,
                        Revisions.TYPED_BOUNDS,
                        Revisions.SIXTEEN_SLOTS,
                        Revisions.SETTLED_VIEWS))
                .containsOnly(8);
        assertThat(List.of(Revisions.TOLERATED_TEXT_BOUNDS, Revisions.HELPER_VIEWS))
                .containsOnly(9);
        assertThat(List.of(Revisions.CLUSTER_CLOCK, Revisions.REFUSED_MISUSE)).containsOnly(10);
    }
}
