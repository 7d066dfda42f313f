package io.concordat.node.internal.http;

import io.concordat.change.ClusterMember;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other members for their status, as the node's own client. It asks only while somebody looks, and at most
 * once a second however many do. Thread-safe.
 */
final class MemberPoll {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final HostedNode node;
    private final Executor worker;
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile @Nullable Round last;

    private record Round(long endedNanos, List<MemberReport> reports) {}

    /** {@code worker} opens the client, which reads files. */
    MemberPoll(HostedNode node, Executor worker) {
        this.node = node;
        this.worker = worker;
    }

    /** Begins a round if one is due. Does not wait. */
    void refresh() {
        Round round = last;
        if ((round == null || System.nanoTime() - round.endedNanos() > PAUSE_NANOS)
                && asking.compareAndSet(false, true)) {
            worker.execute(this::askAll);
        }
    }

    /** The last round, with this node's own reports of that moment so that indexes compare; empty if it is old. */
    List<MemberReport> reports() {
        Round round = last;
        return round == null || System.nanoTime() - round.endedNanos() > VALID_NANOS ? List.of() : round.reports();
    }

    List<MemberReport> own() {
        return node.metrics().entrySet().stream()
                .map(group -> new MemberReport(group.getKey(), node.id(), group.getValue(), ""))
                .toList();
    }

    private void askAll() {
        List<CompletableFuture<MemberReport>> answers = new ArrayList<>();
        try {
            List<ClusterMember> members = node.configuration().roster().members();
            for (MemberReport own : own()) {
                answers.add(CompletableFuture.completedFuture(own));
                members.stream()
                        .filter(member -> member.node() != node.id())
                        .forEach(member -> answers.add(ask(own.group(), member.node())));
            }
        } finally {
            CompletableFuture<?> unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> {
                        last = new Round(
                                System.nanoTime(),
                                answers.stream().map(CompletableFuture::join).toList());
                        asking.set(false);
                    });
        }
    }

    private CompletableFuture<MemberReport> ask(String group, int member) {
        CompletableFuture<StatusReply> answer;
        try {
            ClientCore client = ((ClientGroup) node.group(group)).client();
            // This index is never reached, so the member does not hash its state.
            answer = client.status(member, Long.MAX_VALUE, Duration.ZERO, TIMEOUT);
        } catch (RuntimeException noClient) {
            answer = CompletableFuture.failedFuture(noClient);
        }
        return answer.handle(
                (status, failure) -> new MemberReport(group, member, status, failure == null ? "" : reason(failure)));
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure.getCause();
        return String.valueOf((failure instanceof CompletionException && cause != null ? cause : failure).getMessage());
    }
}
