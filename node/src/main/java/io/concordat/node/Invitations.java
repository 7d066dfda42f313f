package io.concordat.node;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.Succession;
import io.concordat.client.ClientException;
import io.concordat.client.MemberAddress;
import io.concordat.error.ErrorCode;
import io.concordat.net.Ed25519Key;
import io.concordat.node.internal.forming.JoinAttempt;
import io.concordat.node.internal.forming.Vacancy;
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
     * an unused token for this address. At the address of a voter that does not answer, the learner is its successor:
     * its promotion removes that voter. Throws {@link ClientException}.
     *
     * @param valid from one second to 30 days
     * @param promote whether the node makes itself a voter when it has caught up
     */
    public static JoinToken invite(ConcordatAdmin admin, MemberAddress address, Duration valid, boolean promote) {
        return invite(admin, address, "", valid, promote);
    }

    /**
     * As above, for a member with a name. The name of a voter that does not answer also makes it a successor.
     *
     * @param name up to 64 letters, digits, . _ -, and no number; or empty
     */
    public static JoinToken invite(
            ConcordatAdmin admin, MemberAddress address, String name, Duration valid, boolean promote) {
        if (valid.toSeconds() < 1 || valid.compareTo(LONGEST) > 0) {
            throw new ClientException(ErrorCode.USAGE, "a token is valid for one second to 30 days");
        }
        Vacancy vacancy = Vacancy.find(admin, address, name);
        SecureRandom random = new SecureRandom();
        Ed25519Key key = Ed25519Key.generate(random);
        // Its private half is dropped, so the token itself is never the identity of a node.
        Bytes vacant = Ed25519Key.generate(random).publicKey();
        long expires = Instant.now().plus(valid).getEpochSecond() + 1;
        admin.change(next -> {
            if (Invitation.of(next, key.publicKey()).isPresent()) {
                return next;
            }
            int node = vacancy.number(next);
            List<EnrolledClient> clients = new ArrayList<>(next.clients());
            clients.removeIf(client -> Invitation.of(client)
                    .filter(earlier -> earlier.node() == node)
                    .isPresent());
            clients.add(new Invitation(node, expires, promote).enrolled(key.publicKey()));
            return vacancy.filled(next, vacant).withClients(clients);
        });
        // Between two updates of the history there is no configuration.
        admin.configuration();
        try {
            return new JoinToken(admin.first(), admin.history(), key);
        } catch (IllegalArgumentException e) {
            throw new ClientException(
                    ErrorCode.WRONG_CONFIGURATION, "the token was withdrawn by another change before it could be used");
        }
    }

    /**
     * Returns the token with which a machine replaces the lost voter {@code node} at its address. When the new node has
     * caught up, it takes the place and the name of that voter. Removing the learner undoes the call. Throws {@link
     * ClientException}, also if {@code node} answers.
     */
    public static JoinToken replace(ConcordatAdmin admin, int node, Duration valid) {
        Roster roster = admin.configuration().roster();
        ClusterMember lost = roster.member(node)
                .map(member -> Succession.atHome(member, admin.history()))
                .orElseThrow(() -> new ClientException(
                        ErrorCode.NO_SUCH_NODE,
                        "node " + node + " is not among the members "
                                + roster.members().stream()
                                        .map(MemberNames::shown)
                                        .toList()));
        if (!lost.voter()) {
            throw new ClientException(
                    ErrorCode.USAGE,
                    "node " + MemberNames.shown(lost) + " is a learner; use `concordat member remove " + node
                            + "`, and add another one");
        }
        return invite(admin, new MemberAddress(lost.host(), lost.peerPort(), lost.clientPort()), valid, true);
    }

    /**
     * Draws the keys of the node, has the cluster enrol them, and writes the node's directory. It starts nothing. After
     * a crash or a TIMEOUT, call it again with the same token and directory. Throws {@link ClientException}:
     * WRONG_IDENTITY for a token that is used, withdrawn or expired, USAGE for a wrong directory or setting.
     *
     * @param directory new, empty, or that of a node that waits for a cluster; such a node then starts by itself
     * @param settings keys of {@code node.toml}
     * @return the learner
     */
    public static ClusterMember join(JoinToken token, Path directory, Map<String, String> settings, Duration timeout)
            throws IOException {
        return new JoinAttempt(token.contents, directory, timeout).run(settings);
    }
}
