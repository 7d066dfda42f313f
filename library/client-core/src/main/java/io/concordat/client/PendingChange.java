package io.concordat.client;

import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import java.util.List;

/**
 * A change that waits for administrators.
 *
 * @param difference to the present configuration, in lines of text for people.
 *     The limits that change with it follow. This client has computed it, so neither a member nor the proposer can
 *     hide a part. If members may have signed the change, a last line that begins with WARNING says so
 * @param approvers those whose approval at least one correct voter holds
 * @param needed the present value of {@code admin.approvals}
 */
public record PendingChange(Configuration next, List<String> difference, List<EnrolledClient> approvers, int needed) {
    public PendingChange {
        difference = List.copyOf(difference);
        approvers = List.copyOf(approvers);
    }

    /** Identifies the change to those who approve it. */
    public Hash digest() {
        return next.digest();
    }
}
