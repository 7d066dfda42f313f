package io.concordat.jepsen.history;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.internal.SafeText;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/** Numbered lines of limited length. They end with LF, CR LF or CR. */
final class Lines {
    private final Reader in;
    private final char[] buffer = new char[1 << 13];
    private int at;
    private int filled;
    private long number;
    private boolean afterReturn;

    Lines(Reader in) {
        this.in = in;
    }

    /** Of the line that {@link #next} returned last. */
    long number() {
        return number;
    }

    /** Null at the end. */
    @Nullable
    String next() throws IOException {
        number++;
        if (afterReturn && hasMore() && buffer[at] == '\n') {
            at++;
        }
        // Files that were joined have byte order marks in the middle, too.
        if (hasMore() && buffer[at] == '\uFEFF') {
            at++;
        }
        StringBuilder line = new StringBuilder();
        while (hasMore()) {
            int from = at;
            while (at < filled && buffer[at] != '\n' && buffer[at] != '\r') {
                at++;
            }
            if (line.length() + at - from > ReadLimits.LINE_CHARACTERS) {
                throw expected("at most " + ReadLimits.LINE_CHARACTERS + " characters in a line");
            }
            line.append(buffer, from, at - from);
            if (at < filled) {
                afterReturn = buffer[at++] == '\r';
                return line.toString();
            }
        }
        return line.isEmpty() ? null : line.toString();
    }

    private boolean hasMore() throws IOException {
        if (at == filled) {
            at = 0;
            filled = Math.max(0, in.read(buffer));
        }
        return at < filled;
    }

    long process(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw expected("a number of at most 64 bits as process, not " + SafeText.excerpt(text));
        }
    }

    MalformedHistoryException expected(String what) {
        return new MalformedHistoryException("line " + number + ": expected " + what);
    }
}
