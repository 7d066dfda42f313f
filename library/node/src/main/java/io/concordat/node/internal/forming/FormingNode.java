package io.concordat.node.internal.forming;

import io.concordat.api.CallObserver;
import io.concordat.api.Changes;
import io.concordat.api.Condition;
import io.concordat.api.Group;
import io.concordat.api.GroupStatus;
import io.concordat.api.LeaderTask;
import io.concordat.api.Node;
import io.concordat.api.Subscription;
import io.concordat.change.Configuration;
import io.concordat.client.ClientException;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.member.StartingNode;
import io.concordat.remote.internal.forming.FormSettings;
import io.concordat.runtime.internal.OwnedThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node whose cluster forms in the background. Its start cannot wait for that: the same thread may have to start the
 * other founders.
 */
public final class FormingNode implements Node, StartingNode {
    private static final Duration CLOSING = Duration.ofMinutes(2);
    private static final Duration OTHERS_START = Duration.ofSeconds(30);

    private final FormingProgress progress;
    private final Duration timeout;
    private final CompletableFuture<HostedNode> running = new CompletableFuture<>();
    private final OwnedThreads threads = new OwnedThreads();
    private volatile @Nullable StartRefused failure;
    private volatile @Nullable HostedNode started;

    private FormingNode(FormingProgress progress, Duration timeout) {
        this.progress = progress;
        this.timeout = timeout;
    }

    /** Starts the node in the directory that has been formed. */
    public interface Start {
        HostedNode start() throws StartRefused;
    }

    public static FormingNode start(MemberStart member, Forming forming, Start formed, Consumer<String> failed) {
        FormingNode node = new FormingNode(
                forming.progress(), ConfigKeys.duration(Settings.of(member.own()), FormSettings.TIMEOUT));
        node.threads
                .create("concordat-forming", () -> node.run(formed, forming, failed))
                .start();
        return node;
    }

    private void run(Start formed, Forming forming, Consumer<String> failed) {
        try {
            boolean stored;
            try (forming) {
                stored = forming.run();
            }
            if (stored && !progress.isStopped()) {
                running.complete(withQuorum(formed.start()));
            }
        } catch (IOException | StartRefused | ConfigRefused e) {
            fail(HostedNode.refused(e), failed);
        } catch (RuntimeException | Error e) {
            fail(new StartRefused(ErrorCode.INTERNAL, e.toString(), e), failed);
        } finally {
            running.completeExceptionally(new IllegalStateException("the node is closed"));
        }
    }

    /** The other founders start after the first one. That time must not count against the program's first command. */
    private HostedNode withQuorum(HostedNode node) {
        started = node;
        long deadline = System.nanoTime() + OTHERS_START.toNanos();
        while (!node.ready() && !node.host.failed() && !progress.isStopped() && deadline - System.nanoTime() > 0) {
            progress.pause(Duration.ofMillis(20));
        }
        return node;
    }

    private void fail(StartRefused why, Consumer<String> failed) {
        failure = why;
        failed.accept(String.valueOf(why.getMessage()));
    }

    /** Completes exceptionally if the node fails or is closed before it runs. */
    @Override
    public CompletableFuture<HostedNode> running() {
        return running;
    }

    private HostedNode await() {
        try {
            return running.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new ClientException(ErrorCode.NOT_READY, progress.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException(ErrorCode.NOT_READY, "interrupted; " + progress);
        } catch (ExecutionException e) {
            StartRefused why = failure;
            throw why == null
                    ? new IllegalStateException("the node is closed")
                    : new IllegalStateException("the node did not start: " + why.getMessage(), why);
        }
    }

    private boolean runs() {
        return running.isDone() && !running.isCompletedExceptionally();
    }

    @Override
    public int id() {
        return await().id();
    }

    @Override
    public Group group(String name) {
        return await().group(name);
    }

    @Override
    public GroupStatus status(String group) {
        return await().status(group);
    }

    @Override
    public CompletableFuture<GroupStatus> transferLeadership(String group, int node) {
        return await().transferLeadership(group, node);
    }

    @Override
    public Configuration configuration() {
        return await().configuration();
    }

    @Override
    public List<Condition> conditions() {
        StartRefused why = failure;
        if (runs()) {
            return running.join().conditions();
        } else if (why != null) {
            return List.of(new Condition("main", Condition.FAILED, String.valueOf(why.getMessage())));
        }
        if (progress.isStopped()) {
            return List.of(new Condition("main", Condition.CLOSED, "the node is closed"));
        }
        HostedNode node = started;
        return Stream.concat(
                        Stream.of(new Condition("main", Condition.FORMING, progress.toString())),
                        node == null ? Stream.empty() : node.conditions().stream())
                .toList();
    }

    @Override
    public AutoCloseable onConfigurationChange(Consumer<Configuration> listener) {
        return await().onConfigurationChange(listener);
    }

    @Override
    public AutoCloseable onStatusChange(String group, Consumer<GroupStatus> listener) {
        return await().onStatusChange(group, listener);
    }

    @Override
    public void observeCalls(CallObserver observer) {
        await().observeCalls(observer);
    }

    @Override
    public AutoCloseable whileLeading(String group, LeaderTask task) {
        return await().whileLeading(group, task);
    }

    @Override
    public AutoCloseable whileLeadingEach(String type, Function<String, LeaderTask> tasks) {
        return await().whileLeadingEach(type, tasks);
    }

    @Override
    public AutoCloseable whileLeadingEachResumable(String type, Function<String, LeaderTask> tasks) {
        return await().whileLeadingEachResumable(type, tasks);
    }

    @Override
    public Subscription listen(String group, long afterIndex, Changes.Listener listener) {
        return await().listen(group, afterIndex, listener);
    }

    @Override
    public void close() {
        progress.stop();
        if (!runs() && !threads.ownsCurrentThread()) {
            threads.awaitEnd(CLOSING);
        }
        CompletableFuture<?> unused = running.thenAccept(HostedNode::close);
    }
}
