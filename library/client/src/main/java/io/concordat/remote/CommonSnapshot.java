package io.concordat.remote;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.StoredSnapshots;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes the voters of one group write snapshots, until so many have the same one that a correct voter is among them.
 *
 * <p>It must not be an old one. So a session is opened first, and a voter's snapshots count only from an index at which
 * that voter has seen the session. Blocks, but never for a single voter.
 */
final class CommonSnapshot {
    private static final long POLL_NANOS = 20_000_000;
    private static final long ROUND_NANOS = 250_000_000;

    private final ClientCore client;
    private final Administration nodes;
    private final Configuration configuration;
    private final GroupDefinition group;
    private final Duration timeout;
    private final List<AskedVoter> voters;

    /** The epochs in which the group is known to run the code of the saved configuration. */
    private final SortedSet<Long> matching = new TreeSet<>();

    private long nextRound = System.nanoTime();

    /** {@code sources}: the nodes that claim to have it. */
    record Found(SnapshotId id, List<Integer> sources) {}

    private static final class AskedVoter {
        final int node;

        @Nullable
        CompletableFuture<Bytes> asked;

        /** Its last answer has named an epoch that the client was still fetching. It needs no further snapshot. */
        boolean ahead;

        /** Why it is no source. */
        @Nullable
        String failure;

        /** It has not seen the session, and the last request to it has failed. */
        boolean absent;

        boolean refusesKey;

        long sessionIndex;
        int rounds;
        List<SnapshotId> offers = List.of();
        String state = "it has not answered";

        AskedVoter(int node) {
            this.node = node;
        }
    }

    CommonSnapshot(ClientCore client, Configuration configuration, GroupDefinition group, Duration timeout) {
        this.client = client;
        this.nodes = Administration.through(client);
        this.configuration = configuration;
        this.group = group;
        this.timeout = timeout;
        this.voters = configuration.roster().voters().stream()
                .map(voter -> new AskedVoter(voter.node()))
                .toList();
    }

    /** Other changes, such as new groups, do not alter what a snapshot of this group means. */
    private void followChanges() {
        Configuration newest = Objects.requireNonNullElse(client.history().configuration(), configuration);
        if (newest.revision() != configuration.revision()
                || !newest.roster().equals(configuration.roster())
                || !newest.groups().contains(group)) {
            throw new ClientException(
                    ErrorCode.NOT_READY,
                    "the members or the code of group " + group.name() + " have changed during the backup");
        }
        matching.add(newest.epoch());
    }

    /**
     * @param failed why nodes could not send an earlier snapshot. A new one shares its files with old ones, so these
     *     nodes are no sources, unless too few others answer
     */
    Found find(Map<Integer, String> failed) {
        long deadline = System.nanoTime() + Durations.nanos(timeout);
        Bytes question = new ByteWriter(20).u32(group.id()).raw(openSession()).toBytes();
        while (true) {
            followChanges();
            voters.forEach(this::collect);
            avoid(failed);
            Found found = common();
            if (found != null) {
                return found;
            }

            if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
                throw failure();
            }
            ask(question);
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void avoid(Map<Integer, String> failed) {
        long others = voters.stream()
                .filter(voter -> !failed.containsKey(voter.node) && !voter.absent)
                .count();
        boolean enough = others >= configuration.roster().oneCorrect();
        voters.forEach(voter -> voter.failure = enough ? failed.get(voter.node) : null);
    }

    private Bytes openSession() {
        try {
            return Blocking.await(client.openSession(Duration.ofMinutes(1), timeout))
                    .id();
        } catch (ClientException e) {
            // No backup was written, so the outcome is known.
            ErrorCode code = e.code() == ErrorCode.TIMEOUT ? ErrorCode.NO_QUORUM : e.code();
            String reason = String.valueOf(e.getMessage()).replaceFirst("^" + code + ": ", "");
            throw new ClientException(code, "group " + group.name() + ": " + reason);
        }
    }

    private void collect(AskedVoter voter) {
        CompletableFuture<Bytes> asked = voter.asked;
        if (asked == null || !asked.isDone()) {
            return;
        }
        voter.asked = null;
        voter.ahead = false;
        voter.absent = false;
        try {
            StoredSnapshots stored = ByteReader.all(Blocking.await(asked), StoredSnapshots::decode);
            if (voter.sessionIndex <= 0) {
                voter.sessionIndex = stored.sessionIndex();
            }
            voter.ahead = stored.snapshots().stream().anyMatch(each -> each.epoch() > matching.last());
            voter.offers = stored.snapshots().stream()
                    .filter(each -> matching.contains(each.epoch()))
                    .map(StoredSnapshots.Stored::id)
                    .filter(id -> voter.sessionIndex > 0 && id.index() >= voter.sessionIndex)
                    .toList();
            voter.state = voter.sessionIndex <= 0
                    ? "it has not caught up"
                    : "it has new snapshots at "
                            + voter.offers.stream().map(SnapshotId::index).toList();
        } catch (ClientException | MalformedException e) {
            voter.state = String.valueOf(e.getMessage());
            voter.absent = voter.sessionIndex <= 0;
            voter.refusesKey = e instanceof ClientException refusal && refusal.code() == ErrorCode.WRONG_IDENTITY;
            if (voters.stream().filter(each -> each.refusesKey).count()
                    >= configuration.roster().oneCorrect()) {
                throw new ClientException(
                        ErrorCode.WRONG_IDENTITY,
                        "node " + voter.node + ": " + voter.state.replaceFirst("^WRONG_IDENTITY: ", ""));
            }
        }
    }

    private @Nullable Found common() {
        return voters.stream()
                .flatMap(voter -> voter.offers.stream())
                .map(id -> new Found(
                        id,
                        voters.stream()
                                .filter(voter -> voter.failure == null && voter.offers.contains(id))
                                .map(voter -> voter.node)
                                .toList()))
                .filter(found ->
                        found.sources().size() >= configuration.roster().oneCorrect())
                .max(Comparator.comparingLong(found -> found.id().index()))
                .orElse(null);
    }

    /** Under PBFT a voter writes its next checkpoint. A quorum is asked at once, so that they choose the same. */
    private void ask(Bytes question) {
        List<AskedVoter> ready = new ArrayList<>();
        for (AskedVoter voter : voters) {
            if (voter.asked == null && (voter.sessionIndex <= 0 || voter.ahead)) {
                voter.asked = list(voter, question);
            } else if (voter.asked == null
                    && (voter.failure == null || configuration.roster().byzantine())) {
                ready.add(voter);
            }
        }
        Roster roster = configuration.roster();
        boolean due = roster.byzantine()
                ? ready.size() >= roster.quorum()
                : !ready.isEmpty() && voters.stream().noneMatch(voter -> voter.rounds > 0 && voter.asked != null);
        if (due && System.nanoTime() - nextRound >= 0) {
            nextRound = System.nanoTime() + ROUND_NANOS;
            ready.sort(Comparator.comparingInt(voter -> voter.rounds));
            for (AskedVoter voter : roster.byzantine() ? ready : ready.subList(0, 1)) {
                voter.rounds++;
                voter.asked = nodes.saveSnapshot(voter.node, timeout).thenCompose(index -> list(voter, question));
            }
        }
    }

    private CompletableFuture<Bytes> list(AskedVoter voter, Bytes question) {
        return nodes.operation(voter.node, NodeOperations.SNAPSHOTS, question, timeout);
    }

    private ClientException failure() {
        return new ClientException(
                ErrorCode.SNAPSHOT_REFUSED,
                "group " + group.name() + ": a backup needs an equal, new snapshot at "
                        + configuration.roster().oneCorrect() + " of the voters"
                        + voters.stream()
                                .map(voter -> "; node " + voter.node + ": "
                                        + Objects.requireNonNullElse(voter.failure, voter.state))
                                .collect(Collectors.joining()));
    }
}
