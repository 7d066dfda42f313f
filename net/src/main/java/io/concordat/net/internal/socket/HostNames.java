package io.concordat.net.internal.socket;

import io.concordat.runtime.internal.OwnedThreads;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up host names without blocking the caller. A name is looked up at every attempt to connect, because its
 * addresses may change; the JDK caches the answers. Each name has at most one thread, so a slow one delays no other.
 * While the name service fails or is slow, the last addresses are used: the handshake proves who answers. Thread-safe.
 */
public final class HostNames implements AutoCloseable {
    private static final long FIRST_MILLIS = 2_000;
    private static final long REFRESH_MILLIS = 200;
    private static final int MOST_ADDRESSES = 16;

    private final Lookup lookup;
    private final ScheduledExecutorService timers;
    private final OwnedThreads threads = new OwnedThreads();
    private final Map<String, List<InetAddress>> known = new HashMap<>();
    private final Map<String, InetAddress> reached = new HashMap<>();
    /** Has a key while the lookup of that name runs. */
    private final Map<String, Set<CompletableFuture<List<InetAddress>>>> waiting = new HashMap<>();

    private boolean closed;

    /** The name service. It may block, and returns at least one address. */
    @FunctionalInterface
    public interface Lookup {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    HostNames(Lookup lookup, ScheduledExecutorService timers) {
        this.lookup = lookup;
        this.timers = timers;
    }

    /** The addresses in the order in which to try them; fails with {@link UnknownHostException}. */
    public synchronized CompletableFuture<List<InetAddress>> resolve(String host) {
        if (closed) {
            return CompletableFuture.failedFuture(closedFailure());
        }
        if (isLiteral(host)) {
            try {
                return CompletableFuture.completedFuture(List.of(InetAddress.getAllByName(host)));
            } catch (UnknownHostException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        CompletableFuture<List<InetAddress>> answer = new CompletableFuture<>();
        if (!waiting.containsKey(host)) {
            threads.create("concordat-lookup-" + host, () -> lookUp(host)).start();
        }
        Set<CompletableFuture<List<InetAddress>>> callers =
                waiting.computeIfAbsent(host, name -> ConcurrentHashMap.newKeySet());
        callers.add(answer);
        Runnable giveUp = () -> {
            if (callers.removeIf(caller -> caller == answer)) {
                complete(host, answer, "the name service has not answered within " + FIRST_MILLIS + " ms");
            }
        };
        Future<?> unused =
                timers.schedule(giveUp, known.containsKey(host) ? REFRESH_MILLIS : FIRST_MILLIS, TimeUnit.MILLISECONDS);
        return answer;
    }

    /** The next attempt begins with this address, if the name still has it. */
    public synchronized void reached(String host, InetAddress address) {
        reached.put(host, address);
    }

    public static boolean isLiteral(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /** As people write it: {@code db1:7400} or {@code [::1]:7400}. */
    static String shown(InetSocketAddress address) {
        return NetUtil.toSocketAddressString(address.getHostString(), address.getPort());
    }

    static String unresolved(String host, @Nullable String why) {
        // For a cached failure, the message of the JDK is only the name.
        return "the host name '" + host + "' does not resolve"
                + (why == null || why.equals(host) ? "" : " (" + why + ")");
    }

    private void lookUp(String host) {
        String why = null;
        try {
            List<InetAddress> found =
                    Stream.of(lookup.addresses(host)).limit(MOST_ADDRESSES).toList();
            synchronized (this) {
                known.put(host, found);
            }
        } catch (UnknownHostException | RuntimeException e) {
            why = e.getMessage();
        }
        Set<CompletableFuture<List<InetAddress>>> callers;
        synchronized (this) {
            callers = Objects.requireNonNullElse(waiting.remove(host), Set.of());
        }
        for (CompletableFuture<List<InetAddress>> answer : callers) {
            complete(host, answer, why);
        }
    }

    private void complete(String host, CompletableFuture<List<InetAddress>> answer, @Nullable String why) {
        List<InetAddress> addresses = inOrder(host);
        if (addresses.isEmpty()) {
            answer.completeExceptionally(new UnknownHostException(unresolved(host, why)));
        } else {
            answer.complete(addresses);
        }
    }

    private synchronized List<InetAddress> inOrder(String host) {
        return known.getOrDefault(host, List.of()).stream()
                .sorted(Comparator.comparing(address -> !address.equals(reached.get(host))))
                .toList();
    }

    private static IOException closedFailure() {
        return new IOException("closed by this side");
    }

    /** A lookup in the system's resolver cannot be interrupted: its thread ends with the timeout of the resolver. */
    @Override
    public void close() {
        List<CompletableFuture<List<InetAddress>>> open;
        synchronized (this) {
            closed = true;
            open = waiting.values().stream().flatMap(Set::stream).toList();
            waiting.clear();
        }
        open.forEach(answer -> answer.completeExceptionally(closedFailure()));
        threads.running(Duration.ofMillis(REFRESH_MILLIS)).forEach(Thread::interrupt);
    }
}
