package io.concordat.feed.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.time.Duration;

/**
 * Asks one member for the changes from a position on. The member answers with a {@link FeedPage} as soon as it has
 * executed that batch, or after {@link #LONGEST_WAIT}.
 *
 * @param mostBytes the maximum size of the page. It gets at least one piece, and the member may send less
 */
public record FeedQuestion(FeedPosition from, int mostBytes) {
    /** An idle listener asks so often. That is also how it notices a member that has died without a word. */
    public static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

    public Bytes encode() {
        return from.encode(new ByteWriter(16)).u32(mostBytes).toBytes();
    }

    public static FeedQuestion decode(ByteReader in) throws MalformedException {
        return new FeedQuestion(FeedPosition.decode(in), in.u32());
    }
}
