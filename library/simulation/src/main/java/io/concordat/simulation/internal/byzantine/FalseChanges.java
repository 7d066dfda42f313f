package io.concordat.simulation.internal.byzantine;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.error.ErrorCode;
import io.concordat.feed.internal.FeedPage;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport;
import io.concordat.transport.wire.ClientWire;
import java.util.List;
import java.util.function.IntToLongFunction;

/** Makes a Byzantine replica lie to listeners, whatever else it does: it invents, hides, refuses and claims gaps. */
public final class FalseChanges {
    /** No correct node of a simulation refuses a listener with this code. */
    public static final ErrorCode REFUSAL = ErrorCode.WRONG_VERSION;

    private static final long FAR = 1_000_000;

    private final RandomSource random;

    private FalseChanges(RandomSource random) {
        this.random = random;
    }

    public static Transport around(Transport correct, RandomSource random) {
        return tampering(correct, new FalseChanges(random)::instead);
    }

    /** For a correct replica with a damaged state. {@code batchOfGroup}: the batch that its pages lack, or 0. */
    public static Transport hiding(Transport correct, IntToLongFunction batchOfGroup) {
        return tampering(correct, frame -> {
            FeedPage page = ByteReader.all(frame.joinedPayload(), FeedPage::decode);
            List<FeedPiece> rest = page.pieces().stream()
                    .filter(piece -> piece.position().index() != batchOfGroup.applyAsLong(frame.group()))
                    .toList();
            // An empty page that promises more would be asked for again and again.
            FeedPage shown = rest.isEmpty() && page.more()
                    ? page
                    : new FeedPage(page.dropped(), page.executed(), page.repairedAt(), rest, page.more());
            return List.of(Frame.of(frame.kind(), frame.group(), frame.header(), shown.encode()));
        });
    }

    private interface Liar {
        List<Frame> instead(Frame page) throws MalformedException;
    }

    private static Transport tampering(Transport correct, Liar liar) {
        return new TamperingTransport(correct, new TamperingTransport.Changes() {
            @Override
            public List<Frame> toClient(Bytes key, Frame frame) {
                try {
                    return frame.kind() == Frame.Kind.ADMIN_REPLY ? liar.instead(frame) : List.of(frame);
                } catch (MalformedException answersAnotherQuestion) {
                    return List.of(frame);
                }
            }
        });
    }

    private List<Frame> instead(Frame frame) throws MalformedException {
        FeedPage page = ByteReader.all(frame.joinedPayload(), FeedPage::decode);
        if (random.chance(0.02)) {
            return List.of();
        }
        if (random.chance(0.1)) {
            Bytes refusal = Protobuf.encode(Protobuf.decode(ClientWire.AdminReply.parser(), frame.header()).toBuilder()
                    .setError(REFUSAL.name()));
            return List.of(Frame.of(frame.kind(), frame.group(), refusal, Bytes.EMPTY));
        }
        return List.of(
                Frame.of(frame.kind(), frame.group(), frame.header(), lie(page).encode()));
    }

    private FeedPage lie(FeedPage page) {
        long executed = Math.min(page.executed(), Integer.MAX_VALUE);
        return switch (random.below(6)) {
            case 0 ->
                new FeedPage(
                        0,
                        executed,
                        0,
                        page.pieces().stream().map(FalseChanges::altered).toList(),
                        false);
            case 1 ->
                new FeedPage(0, executed, 0, page.pieces().stream().skip(1).toList(), false);
            case 2 -> new FeedPage(0, executed + random.below(3), 0, List.of(), false);
            case 3 -> new FeedPage(executed + (random.chance(0.5) ? FAR : 0), executed + FAR, 0, List.of(), false);
            case 4 -> new FeedPage(page.dropped(), executed, executed + FAR, page.pieces(), page.more());
            default -> page;
        };
    }

    /** The last byte of a batch belongs to a reply, so the batch stays well-formed. */
    private static FeedPiece altered(FeedPiece piece) {
        byte[] bytes = piece.bytes().toArray();
        if (bytes.length > 0) {
            bytes[bytes.length - 1]++;
        }
        return new FeedPiece(piece.position(), piece.last(), Bytes.wrap(bytes));
    }
}
