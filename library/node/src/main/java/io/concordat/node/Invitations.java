package io.concordat.node;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.Succession;
import io.concordat.client.ClientException;
import io.concordat.client.MemberAddress;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.forming.JoinAttempt;
import io.concordat.node.internal.forming.Vacancy;
import io.concordat.node.internal.founding.Applicant;
import io.concordat.node.internal.founding.PreparedJoin;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * Adds a machine to a running cluster. No private key of the new node leaves its machine.
 *
 * <pre>{@code
 * MemberAddress at = new MemberAddress("n4", 7400, 7401);
 * String token = Invitations.invite(admin, at, "", Duration.ofHours(1), JoinTerms.voter().unrestricted()).text();
 * // on n4:
 * Invitations.join(JoinToken.parse(token), directory, Map.of(), Duration.ofMinutes(1));
 * Node node = Concordat.node(directory).start();
 * }</pre>
 *
 * <p>A token is a secret, and its bearer gets the seat. Between parties, exchange only public data instead:
 *
 * <pre>{@code
 * String line = Founding.prepare(directory, "e=n5:7400");                   // on n5
 * Invitations.admit(admin, line, JoinTerms.voter());                        // by the administrators
 * Invitations.join(clusterToml, directory, Map.of(), Duration.ofMinutes(1)); // on n5
 * }</pre>
 */
public final class Invitations {
    private static final Duration LONGEST = Duration.ofDays(30);

    private Invitations() {}

    /**
     * Adds a learner at {@code address}, and returns the token with which a machine becomes that learner. It replaces
     * an unused token for this address. At the address of a voter that does not answer, the learner is its successor:
     * its promotion removes that voter. Its client key has no rights, or those of that voter; {@link JoinTerms} name
     * others. Throws {@link ClientException}.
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
        return invite(admin, address, name, valid, promote ? JoinTerms.voter() : JoinTerms.learner());
    }

    /** As above, for a member whose program or etcd port needs rights. */
    public static JoinToken invite(
            ConcordatAdmin admin, MemberAddress address, String name, Duration valid, JoinTerms terms) {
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
            Invitation invitation = new Invitation(vacancy.number(next), expires, terms.promotes);
            return terms.enrol(vacancy.filled(next, vacant), invitation.enrolled(key.publicKey()));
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
     * As above, for the machine that has published {@code line}. The line must have the name or the address of {@code
     * node}. Otherwise as {@link #admit}.
     */
    public static ClusterMember replace(ConcordatAdmin admin, int node, String line) {
        return addByLine(admin, line, JoinTerms.voter(), node);
    }

    /**
     * Adds the learner that has published {@code line} with {@link Founding#prepare}. The change is the same whichever
     * administrator asks, and the call may be repeated. Throws {@link ClientException}.
     *
     * @param line may be a whole mail
     */
    public static ClusterMember admit(ConcordatAdmin admin, String line, JoinTerms terms) {
        return addByLine(admin, line, terms, 0);
    }

    private static ClusterMember addByLine(ConcordatAdmin admin, String line, JoinTerms terms, int replaced) {
        Applicant applicant = Applicant.read(line);
        return applicant.in(admin.configuration()).orElseGet(() -> {
            Vacancy vacancy = applicant.vacancy(admin, replaced);
            Configuration now = admin.change(next -> applicant.in(next).isPresent()
                    ? next
                    : terms.enrol(
                            vacancy.filled(next, applicant.line().key()),
                            Invitation.ofJoined(
                                    vacancy.number(next), applicant.line().programKey(), terms.promotes)));
            return applicant.in(now).orElseThrow();
        });
    }

    /**
     * Finishes the prepared directory of a member that was {@linkplain #admit admitted}. It starts nothing, and may be
     * repeated. Throws {@link ClientException}: WRONG_IDENTITY until the change is in force.
     *
     * @param clusterFile an authentic copy of {@code cluster.toml}. A file {@code epochs} next to it is read too
     * @param settings keys of {@code node.toml}
     */
    public static ClusterMember join(Path clusterFile, Path directory, Map<String, String> settings, Duration timeout)
            throws IOException {
        return PreparedJoin.run(clusterFile, directory, settings, timeout);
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
