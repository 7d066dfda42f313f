package io.concordat.jepsen.history;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.Reader;

/** Ends the reading of any format at the limits of time and size. */
final class LimitedReader extends Reader {
    private final Reader in;
    private final long began = System.nanoTime();
    private final long limitNanos;
    private long characters;

    LimitedReader(Reader in, long limitNanos) {
        this.in = in;
        this.limitNanos = limitNanos;
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        if (System.nanoTime() - began >= limitNanos) {
            throw new InterruptedIOException(
                    "the limit was reached while reading, after " + characters + " characters");
        }
        int count = in.read(into, offset, length);
        characters += Math.max(0, count);
        if (characters > ReadLimits.FILE_CHARACTERS) {
            throw new MalformedHistoryException("expected at most " + ReadLimits.FILE_CHARACTERS + " characters");
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
