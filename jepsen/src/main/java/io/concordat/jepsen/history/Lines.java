package io.concordat.jepsen.history;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.net.internal.text.SavedText;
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

    /** The number of the line that {@link #next} returned last. */
    long number() {
        return number;
    }

    /** Null at the end. Any line may be the first of a file that was joined to another. */
    @Nullable
    String next() throws IOException {
        number++;
        if (afterReturn && hasMore() && buffer[at] == '\n') {
            at++;
        }
        StringBuilder line = new StringBuilder();
        while (hasMore()) {
            int from = at;
            while (at < filled && buffer[at] != '\n' && buffer[at] != '\r') {
                if (buffer[at] == 0) {
                    // Events in UTF-16 that a shell has appended would be skipped like any other message.
                    throw new MalformedHistoryException(SavedText.refusal(number));
                }
                at++;
            }
            if (line.length() + at - from > ReadLimits.LINE_CHARACTERS) {
                throw expected("at most " + ReadLimits.LINE_CHARACTERS + " characters in a line");
            }
            line.append(buffer, from, at - from);
            if (at < filled) {
                afterReturn = buffer[at++] == '\r';
                return SavedText.withoutMark(line.toString());
            }
        }
        return line.isEmpty() ? null : SavedText.withoutMark(line.toString());
    }

    /**
     * Refuses a value with bytes that are no text, because different values would be equal. Elsewhere they are
     * harmless: on Windows, Jepsen writes its messages in the local code page.
     */
    static String intact(String value, long line) {
        if (SavedText.isDamaged(value)) {
            throw new MalformedHistoryException(SavedText.refusal(line));
        }
        return value;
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
