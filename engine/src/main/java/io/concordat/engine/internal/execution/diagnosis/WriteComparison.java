package io.concordat.engine.internal.execution.diagnosis;

import io.concordat.api.internal.ReadableState.Decoder;
import io.concordat.bytes.Bytes;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares what the members of a group write in the same call. Unlike state hashes, this shows the first key that
 * differs and the call that wrote it. Thread-safe.
 */
public final class WriteComparison extends WriteListener {
    /** A member that lags by more than this is not compared until it has caught up. */
    private static final long KEPT_BYTES = 16 << 20;

    private static final int OVERHEAD_BYTES = 200;

    /** A key before and after one call; null where it is absent. Each member has its own {@code map}, if any. */
    record Write(@Nullable Bytes before, @Nullable Bytes after, @Nullable TypedMap map) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Write write
                    && Objects.equals(before, write.before)
                    && Objects.equals(after, write.after);
        }

        @Override
        public int hashCode() {
            return Objects.hash(before, after);
        }
    }

    /** Identifies a call at all members. {@code at} completes {@code kind}: an index or a time. */
    record Call(String kind, long at, Bytes subject, long number) {
        boolean isTimer() {
            return kind.equals(EarlierCommands.TIMER);
        }
    }

    private record Seen(int member, @Nullable Bytes command, SortedMap<Bytes, Write> writes, @Nullable Bytes reply) {
        long bytes() {
            long bytes = OVERHEAD_BYTES + length(reply) + length(command);
            for (Map.Entry<Bytes, Write> each : writes.entrySet()) {
                bytes += OVERHEAD_BYTES
                        + each.getKey().length()
                        + length(each.getValue().before())
                        + length(each.getValue().after());
            }
            return bytes;
        }

        private static long length(@Nullable Bytes value) {
            return value == null ? 0 : value.length();
        }

        @Nullable
        Bytes after(Bytes key, Seen other) {
            Write own = writes.get(key);
            return own != null
                    ? own.after()
                    : Objects.requireNonNull(other.writes.get(key)).before();
        }
    }

    private final Function<Bytes, String> commandText;
    private final Function<Bytes, Decoder> repliesTo;
    private final Map<Call, Seen> first = new LinkedHashMap<>();
    private final Set<Integer> opened = new HashSet<>();
    private long keptBytes;
    private long newestCommandIndex;
    private boolean stopped;
    private @Nullable String difference;
    private @Nullable String differingReply;
    private String earlierCommands = "";

    public WriteComparison(Function<Bytes, String> commandText, Function<Bytes, Decoder> repliesTo) {
        this.repliesTo = repliesTo;
        this.commandText = commandText;
    }

    /** The first difference, explained; null if there is none. */
    public synchronized @Nullable String difference() {
        return difference;
    }

    /** The first command with equal writes and different replies, explained; null if there is none. */
    public synchronized @Nullable String differingReply() {
        return differingReply;
    }

    /** The commands before the {@link #difference}, or else before the {@link #differingReply}. */
    public synchronized String earlierCommands() {
        return earlierCommands;
    }

    public synchronized long newestCommandIndex() {
        return newestCommandIndex;
    }

    @Override
    synchronized boolean opensFirst(int member) {
        return opened.add(member);
    }

    /** For a member that may begin with the state of another one. */
    public synchronized void skipFirstOpen(int member) {
        opened.add(member);
    }

    @Override
    synchronized void stop() {
        stopped = true;
        first.clear();
    }

    @Override
    synchronized void wrote(
            int member, Call call, @Nullable Bytes command, SortedMap<Bytes, Write> writes, @Nullable Bytes reply) {
        if (stopped) {
            return;
        }
        if (command != null) {
            newestCommandIndex = Math.max(newestCommandIndex, call.at());
        }
        Seen now = new Seen(member, command, writes, reply);
        Seen earlier = first.putIfAbsent(call, now);
        if (earlier == null) {
            keptBytes += now.bytes();
            for (Iterator<Seen> oldest = first.values().iterator(); keptBytes > KEPT_BYTES; oldest.remove()) {
                keptBytes -= oldest.next().bytes();
            }
        } else if (!earlier.writes().equals(writes)) {
            compare(earlier, now, call);
        } else if (differingReply == null && command != null && !Objects.equals(earlier.reply(), reply)) {
            Decoder replies = repliesTo.apply(command);
            earlierCommands = commandsBefore(call);
            differingReply = "The reply to " + call.kind() + " " + call.at() + ", " + commandText.apply(command)
                    + ", is "
                    + Printable.value(earlier.reply(), reply, replies) + " on member " + earlier.member() + ", but "
                    + Printable.value(reply, earlier.reply(), replies) + " on member " + member
                    + ". Replies are part of the state, so they must be deterministic too.";
        }
    }

    private String commandsBefore(Call call) {
        return EarlierCommands.list(
                first.entrySet().stream()
                        .takeWhile(each -> !each.getKey().equals(call))
                        .filter(each -> each.getValue().command() != null
                                || each.getKey().isTimer())
                        .toList(),
                each -> each.getKey().isTimer(),
                each -> {
                    Bytes command = each.getValue().command();
                    if (command == null) {
                        return each.getKey().kind() + " " + each.getKey().at();
                    }
                    Bytes reply = each.getValue().reply();
                    return each.getKey().at() + "  " + commandText.apply(command) + " -> "
                            + (reply == null ? "failed" : Printable.of(reply, repliesTo.apply(command)));
                });
    }

    private void compare(Seen earlier, Seen now, Call call) {
        Bytes command = now.command();
        SortedSet<Bytes> keys = new TreeSet<>(earlier.writes().keySet());
        keys.addAll(now.writes().keySet());
        for (Bytes key : keys) {
            Bytes one = earlier.after(key, now);
            Bytes other = now.after(key, earlier);
            if (!Objects.equals(one, other)) {
                TypedMap map = Objects.requireNonNull(
                                now.writes().getOrDefault(key, earlier.writes().get(key)))
                        .map();
                Decoder values = map == null ? Decoder.NONE : map.values();
                earlierCommands = commandsBefore(call);
                difference = "The states first differ after " + call.kind() + " " + call.at()
                        + (command == null ? "" : ", " + commandText.apply(command)) + ": "
                        + (map == null ? "key " + Printable.of(key) : map.describeKey(key)) + " is "
                        + Printable.value(one, other, values) + " on member " + earlier.member() + ", but "
                        + Printable.value(other, one, values)
                        + (earlier.member() == now.member() ? " after its restart" : " on member " + now.member())
                        + ". Does the state machine use a clock, random numbers, the order of a hash table, or a field"
                        + " that is not in KeyedState?";
                stop();
                return;
            }
        }
    }
}
