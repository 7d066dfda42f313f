package io.concordat.jepsen.history;

import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/** Remembers the latest characters, so that a parser which reads ahead can ask for the text of a value. */
final class QuotingReader extends Reader {
    /** Longer than what is kept, so that the cut is noticed. */
    private static final int LONGEST = EventTexts.LONGEST + 1;

    private final Reader in;
    private final StringBuilder recent = new StringBuilder();
    private long forgotten;
    private long start;
    private @Nullable String beginning;

    QuotingReader(Reader in) {
        this.in = in;
    }

    /** A value begins after so many characters of the file. */
    void begin(long offset) {
        start = offset;
        beginning = null;
    }

    /** The text since {@link #begin}; of a long value only the beginning. */
    String textUntil(long offset) {
        return beginning != null
                ? beginning
                : recent.substring((int) (start - forgotten), (int) (Math.min(offset, start + LONGEST) - forgotten));
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        if (recent.length() > 8 * LONGEST) {
            int old = recent.length() - 2 * LONGEST;
            if (start < forgotten + old) {
                beginning = textUntil(Long.MAX_VALUE);
            }
            recent.delete(0, old);
            forgotten += old;
        }
        int count = in.read(into, offset, length);
        recent.append(into, offset, Math.max(0, count));
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
