package io.concordat.client.internal.link;

import io.concordat.change.internal.MemberNames;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.error.internal.UnexpectedKey;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.text.internal.Logs;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Why nodes could not be reached lately, so that a timeout can name its cause. Confined to the client's loop. */
public final class ConnectionErrors {
    /** A client that needs a node dials it again within this time, so older errors explain nothing. */
    static final long RECENT_NANOS = 5_000_000_000L;

    static final int LONGEST_MESSAGE = 300;

    /** A member with a rotated key also looks like another cluster, but only until another member answers again. */
    private static final long REPLACED_NANOS = 7_000_000_000L;

    private static final String RECONNECT = "It seems that another cluster runs at these addresses. Connect again with"
            + " its directory; after init, a restore or a recovery it has a new cluster.toml.";

    public final ReportedConditions conditions;

    private final Clock clock;
    private final @Nullable KnownEpochs known;
    private List<Integer> voters = List.of();
    private int witnesses;
    private @Nullable Long dialTimedOutAt;
    private boolean everOpened;
    private int tolerated;
    private final SortedMap<Integer, Failure> last = new TreeMap<>();

    private @Nullable SilentLeader silentLeader;
    private @Nullable Long seemsReplacedSince;
    private boolean warnedOfReplacement;

    private record Failure(ErrorCode code, String message, long at) {}

    private record SilentLeader(int node, List<Integer> namedBy, long at) {}

    /** {@code known} is null for a client that stays in epoch 0. */
    ConnectionErrors(ClientSetup setup, @Nullable KnownEpochs known) {
        this.clock = setup.runtime().clock();
        this.known = known;
        this.conditions = new ReportedConditions(clock);
        use(setup);
    }

    /** Only the voters of the present epoch count. */
    public void use(ClientSetup setup) {
        voters = setup.nodes();
        witnesses = setup.replies().matchingReplies(voters.size());
        tolerated = Setups.toleratedFaults(setup);
        last.keySet().retainAll(voters);
    }

    void dialTimedOut() {
        dialTimedOutAt = clock.monotonicNanos();
    }

    /** Whether a node has lately neither opened nor refused a connection. It may only be slow. */
    public boolean someDialHangs() {
        return dialTimedOutAt != null && clock.monotonicNanos() - dialTimedOutAt <= RECENT_NANOS;
    }

    /** Whether no voter could be reached lately. */
    public boolean allFailed() {
        return recent().size() == voters.size();
    }

    /** Whether the first handshakes take too long. On a busy host, a new JVM needs seconds for them. */
    boolean startsSlowly() {
        return !everOpened && dialTimedOutAt != null;
    }

    public void opened(int node) {
        everOpened = true;
        last.remove(node);
        if (voters.contains(node)) {
            seemsReplacedSince = null;
            warnedOfReplacement = false;
        }
    }

    public void failed(int node, ErrorCode code, String message) {
        if (!voters.contains(node)) {
            return;
        }
        if (recent().isEmpty()) {
            // The members may have returned while this client dialled nobody.
            seemsReplacedSince = null;
        }
        Failure before = recent().get(node);
        // A node with too many clients also cuts handshakes short. That must not hide the limit that it has named.
        if (before == null || before.code != ErrorCode.BUSY || code != ErrorCode.CONNECTION_LOST) {
            String shown = message.substring(0, Math.min(LONGEST_MESSAGE, message.length()));
            last.put(node, new Failure(code, shown, clock.monotonicNanos()));
        }
        watchForReplacement();
    }

    /** A dial to a lost host may take longer than errors are kept, so all voters need to have failed only once. */
    private void watchForReplacement() {
        if (!allRefusals(this::isOfAnotherCluster)) {
            seemsReplacedSince = null;
        } else if (seemsReplacedSince == null && allFailed()) {
            seemsReplacedSince = clock.monotonicNanos();
        }
        if (!warnedOfReplacement && !signsOfReplacement().isEmpty()) {
            warnedOfReplacement = true;
            Logs.of(ConnectionErrors.class)
                    .warn("No member of this client's cluster answers, so its listeners get no changes and its waiters"
                            + " no locks. " + RECONNECT);
        }
    }

    private List<Failure> signsOfReplacement() {
        return seemsReplacedSince == null || clock.monotonicNanos() - seemsReplacedSince < REPLACED_NANOS
                ? List.of()
                : recent().values().stream().filter(this::isOfAnotherCluster).toList();
    }

    /**
     * The refusal for all that waits, if no voter could be reached for a while and those that answer belong to another
     * cluster; otherwise null. A recovery leaves only one member, so no quorum would ever refuse this client. Under
     * PBFT f+1 must answer so, because fewer could be lying.
     */
    public @Nullable Rejection replacement() {
        List<Failure> signs = signsOfReplacement();
        return signs.size() < witnesses
                ? null
                : new Rejection(signs.get(0).code, Advice.with(signs.get(0).message, RECONNECT));
    }

    /** {@code message} about refused connections, with advice if they all come from another cluster. */
    public String withAdviceIfForeign(String message) {
        return allRefusals(this::isOfAnotherCluster) ? Advice.with(message, RECONNECT) : message;
    }

    /** The members {@code namedBy} have just said that {@code leader} leads, and it has not answered itself. */
    public void leaderIsSilent(int leader, List<Integer> namedBy) {
        silentLeader = new SilentLeader(leader, namedBy, clock.monotonicNanos());
    }

    /** The leader answers this client, or there is none. */
    public void leaderAnswers() {
        silentLeader = null;
    }

    /** Whether a correct node has refused a connection because of a limit. */
    public boolean busy() {
        return recent().values().stream()
                        .filter(failure -> failure.code == ErrorCode.BUSY)
                        .count()
                >= witnesses;
    }

    /** Whether so many nodes have failed since {@code moment} that the others are no quorum. */
    public boolean noQuorumSince(long moment) {
        return recent().values().stream()
                        .filter(failure -> failure.code != ErrorCode.BUSY && failure.at - moment >= 0)
                        .count()
                > tolerated;
    }

    /** {@code message}, followed by the last error and the condition of each node. */
    public String explain(String message) {
        StringBuilder text = new StringBuilder(message);
        SilentLeader leader = leaderOutOfReach();
        if (leader != null) {
            text.append("; this client cannot reach the leader, node ")
                    .append(shown(leader.node))
                    .append(leader.namedBy.size() == 1 ? ", which is named by node " : ", which is named by nodes ")
                    .append(leader.namedBy.stream().map(this::shown).collect(Collectors.joining(", ")));
        }
        recent().forEach((node, failure) ->
                text.append("; node ").append(shown(node)).append(": ").append(failure.message));
        text.append(conditions.describe(this::shown));
        if (leader == null && conditions.members() > tolerated) {
            return Advice.with(
                    text.toString(),
                    "Run `concordat status`, and look up the condition in docs/operate/monitoring.md.");
        }
        return leader == null
                ? withAdvice(text.toString())
                : Advice.with(
                        text.toString(),
                        "Followers do not forward requests. Check the network between this client and the leader,"
                                + " or transfer the leadership.");
    }

    /** Null also if the leader has refused the connection with a reason, which says more. */
    private @Nullable SilentLeader leaderOutOfReach() {
        SilentLeader leader = silentLeader;
        if (leader == null || clock.monotonicNanos() - leader.at > RECENT_NANOS) {
            return null;
        }
        Failure failure = recent().get(leader.node);
        return failure == null || failure.code == ErrorCode.CONNECTION_LOST ? leader : null;
    }

    private String shown(int node) {
        return MemberNames.shown(known == null ? null : known.history(), node);
    }

    public String withAdvice(String message) {
        if (allRefusedWith(ErrorCode.WRONG_CLUSTER) || (allFailed() && allRefusals(this::isOfAnotherCluster))) {
            return Advice.with(message, RECONNECT);
        }
        if (allRefusedWith(ErrorCode.WRONG_CONFIGURATION)
                || allRefusedWith(ErrorCode.WRONG_VERSION)
                || (allRefusedWith(ErrorCode.WRONG_IDENTITY) && Advice.isIn(message))) {
            return message; // these are the members, and they have said what differs
        }
        return known != null && allFailed() && !busy()
                ? message + "; if all these members have been replaced, copy the file epochs of a present one to the"
                        + " directory of cluster.toml; if they run at other addresses, list those in"
                        + " addresses.toml there; in both cases, restart the client"
                : message;
    }

    /** Under TLS the keys differ before the ids are compared. The key of another member shows a wrong address. */
    private boolean isOfAnotherCluster(Failure failure) {
        return failure.code == ErrorCode.WRONG_CLUSTER
                || (UnexpectedKey.isIn(failure.message)
                        && (known == null
                                || known.history().roster().members().stream()
                                        .noneMatch(member -> UnexpectedKey.hasFound(failure.message, member.key()))));
    }

    private boolean allRefusedWith(ErrorCode code) {
        return allRefusals(failure -> failure.code == code);
    }

    /** False if there is none. */
    private boolean allRefusals(Predicate<Failure> test) {
        List<Failure> refusals = recent().values().stream()
                .filter(failure -> failure.code != ErrorCode.CONNECTION_LOST)
                .toList();
        return !refusals.isEmpty() && refusals.stream().allMatch(test);
    }

    private SortedMap<Integer, Failure> recent() {
        long now = clock.monotonicNanos();
        last.values().removeIf(failure -> now - failure.at > RECENT_NANOS);
        return last;
    }
}
