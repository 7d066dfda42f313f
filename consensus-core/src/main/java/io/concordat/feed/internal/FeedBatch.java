package io.concordat.feed.internal;

import io.concordat.api.Changes;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * What a listener gets of one batch. Encoded, it is the flag, the cluster time (u64), the number of changes (u32), and
 * the command and the reply of each, both with their length (u32).
 *
 * @param withoutCommand see {@link Changes.Listener#changedWithoutCommand}
 */
public record FeedBatch(Changes changes, boolean withoutCommand) {
    /**
     * At most {@code most} of its pieces, beginning with the number {@code first}. Only these are copied, because a
     * batch may be far larger than a page.
     */
    public List<FeedPiece> pieces(int first, int most) {
        List<Bytes> parts = parts();
        long size = parts.stream().mapToLong(Bytes::length).sum();
        long from = Math.min(size, (long) first * FeedPiece.BYTES);
        long to = Math.min(size, from + (long) most * FeedPiece.BYTES);
        Bytes window = window(parts, from, to);
        List<FeedPiece> pieces = new ArrayList<>();
        for (int at = 0; at < window.length(); at += FeedPiece.BYTES) {
            int length = Math.min(FeedPiece.BYTES, window.length() - at);
            FeedPosition position = new FeedPosition(changes.index(), first + pieces.size());
            pieces.add(new FeedPiece(position, from + at + length == size, window.slice(at, length)));
        }
        return pieces;
    }

    private List<Bytes> parts() {
        List<Bytes> parts = new ArrayList<>();
        parts.add(new ByteWriter(13)
                .flag(withoutCommand)
                .u64(changes.clusterNanos())
                .u32(changes.changes().size())
                .toBytes());
        for (Changes.Change change : changes.changes()) {
            for (Bytes each : List.of(change.command(), change.reply())) {
                parts.add(new ByteWriter(Integer.BYTES).u32(each.length()).toBytes());
                parts.add(each);
            }
        }
        return parts;
    }

    private static Bytes window(List<Bytes> parts, long from, long to) {
        ByteWriter out = new ByteWriter((int) (to - from));
        long at = 0;
        for (Bytes part : parts) {
            long start = Math.max(from, at);
            long end = Math.min(to, at + part.length());
            if (start < end) {
                out.raw(part.slice((int) (start - at), (int) (end - start)));
            }
            at += part.length();
        }
        return out.toBytes();
    }

    /** {@code encoded} is all pieces of the batch {@code index}. Each change gets arrays of its own. */
    public static FeedBatch decode(long index, Bytes encoded) throws MalformedException {
        return ByteReader.all(encoded, in -> {
            boolean withoutCommand = in.flag();
            long clusterNanos = in.u64();
            List<Changes.Change> changes = in.list(
                    2 * Integer.BYTES,
                    each -> new Changes.Change(
                            each.sized(each.remaining()).compact(),
                            each.sized(each.remaining()).compact()));
            return new FeedBatch(new Changes(index, clusterNanos, changes), withoutCommand);
        });
    }
}
