package io.concordat.node;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.Invitation;
import io.concordat.client.ClientException;
import io.concordat.client.MemberAddress;
import io.concordat.error.ErrorCode;
import io.concordat.net.Ed25519Key;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Adds a machine to a running cluster. No private key of the new node leaves its machine.
 *
 * <pre>{@code
 * String token = Invitations.invite(admin, new MemberAddress("n4", 7400, 7401), Duration.ofHours(1), true).text();
 * // on n4:
 * Invitations.join(JoinToken.parse(token), directory, Map.of(), Duration.ofMinutes(1));
 * Node node = Concordat.node(directory).start();
 * }</pre>
 */
public final class Invitations {
    private static final Duration LONGEST = Duration.ofDays(30);

    private Invitations() {}

    /**
     * Adds a learner at {@code address}, and returns the token with which a machine becomes that learner. It replaces
     * an unused token for this address. Throws {@link ClientException}.
     *
     * @param valid from one second to 30 days
     * @param promote whether the node makes itself a voter when it has caught up
     */
    public static JoinToken invite(ConcordatAdmin admin, MemberAddress address, Duration valid, boolean promote) {
        if (valid.toSeconds() < 1 || valid.compareTo(LONGEST) > 0) {
            throw new ClientException(ErrorCode.USAGE, "a token is valid for one second to 30 days");
        }
        SecureRandom random = new SecureRandom();
        Ed25519Key key = Ed25519Key.generate(random);
        // Its private half is dropped, so the token itself is never the identity of a node.
        Bytes vacant = Ed25519Key.generate(random).publicKey();
        long expires = Instant.now().plus(valid).getEpochSecond() + 1;
        admin.change(next -> {
            if (Invitation.of(next, key.publicKey()).isPresent()) {
                return next;
            }
            ClusterMember added = new ClusterMember(
                    number(next, address), vacant, false, address.host(), address.peerPort(), address.clientPort(), "");
            List<EnrolledClient> clients = new ArrayList<>(next.clients());
            clients.removeIf(client -> awaited(client) == added.node());
            clients.add(new Invitation(added.node(), expires, promote).enrolled(key.publicKey()));
            return next.withMember(added).withClients(clients);
        });
        // Between two updates of the history there is no configuration.
        admin.configuration();
        try {
            return new JoinToken(admin.first(), admin.history(), key);
        } catch (IllegalArgumentException e) {
            throw new ClientException(ErrorCode.WRONG_CONFIGURATION, "another change has withdrawn the token at once");
        }
    }

    /** That of the learner at {@code address} which has not joined yet, else a new one. */
    private static int number(Configuration next, MemberAddress address) {
        return next.clients().stream()
                .flatMap(client -> next.roster().member(awaited(client)).stream())
                .filter(member -> member.host().equals(address.host()) && member.peerPort() == address.peerPort())
                .map(ClusterMember::node)
                .findFirst()
                .orElse(next.lastNode() + 1);
    }

    /** The node that may join with this key, or 0. */
    private static int awaited(EnrolledClient client) {
        return Invitation.of(client)
                .filter(invitation -> !invitation.hasJoined())
                .map(Invitation::node)
                .orElse(0);
    }

    /**
     * Draws the keys of the node, has the cluster enrol them, and writes the node's directory. It starts nothing. After
     * a crash or a TIMEOUT, call it again with the same token and directory. Throws {@link ClientException}:
     * WRONG_IDENTITY for a token that is used, withdrawn or expired, USAGE for a wrong directory or setting.
     *
     * @param directory new or empty
     * @param settings keys of {@code node.toml}
     * @return the learner
     */
    public static ClusterMember join(JoinToken token, Path directory, Map<String, String> settings, Duration timeout)
            throws IOException {
        return new JoinAttempt(token, directory, timeout).run(settings);
    }
}
