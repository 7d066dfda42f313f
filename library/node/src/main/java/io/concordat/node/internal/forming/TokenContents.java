package io.concordat.node.internal.forming;

import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Invitation;
import io.concordat.files.ClusterFile;
import io.concordat.net.internal.keys.Ed25519Key;
import java.time.Instant;
import java.util.Objects;

/**
 * What a join token holds.
 *
 * @param history its newest epoch enrols {@code key} for joining
 */
public record TokenContents(ClusterFile first, EpochHistory history, Ed25519Key key, Invitation invitation) {
    public Configuration configuration() {
        return Objects.requireNonNull(history.configuration());
    }

    public Instant expires() {
        return Instant.ofEpochSecond(invitation.expires());
    }
}
