package io.concordat.jepsen.history;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPInputStream;

/**
 * Decodes UTF-8 or UTF-16, plain or gzipped. Bytes that are not UTF-8 become a mark. A value with the mark must be
 * refused, because different values would be equal. Elsewhere it is harmless: on Windows, Jepsen writes its messages
 * in the local code page.
 */
final class TextDecoder extends Reader {
    /** Half of a surrogate pair, which no valid text has alone. */
    static final char MARK = (char) 0xdfff;

    private static final int BUFFER = 1 << 14;

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER).flip();
    private final CharBuffer decoded = CharBuffer.allocate(BUFFER).flip();
    private boolean ended;

    TextDecoder(InputStream raw) throws IOException {
        InputStream buffered = new BufferedInputStream(raw, BUFFER);
        in = firstTwoBytes(buffered) == 0x1f8b
                ? new BufferedInputStream(new GZIPInputStream(buffered, BUFFER))
                : buffered;
        decoder = charset(firstTwoBytes(in))
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(MARK));
    }

    /** Returns {@code text} unless it has the mark. */
    static String intact(String text, long line) {
        if (text.indexOf(MARK) >= 0 && text.codePoints().anyMatch(c -> c == MARK)) {
            throw new MalformedHistoryException(refusal(line));
        }
        return text;
    }

    static String refusal(long line) {
        return "line " + line + " is not UTF-8; save the history as UTF-8";
    }

    /** Negative for a shorter stream. */
    private static int firstTwoBytes(InputStream in) throws IOException {
        in.mark(2);
        int both = (in.read() << 8) | in.read();
        in.reset();
        return both;
    }

    /** UTF-16 shows in its byte order mark, or in the zero byte of an ASCII character. */
    private static Charset charset(int start) {
        if (start == 0xfeff || (start > 0 && start < 0x80)) {
            return StandardCharsets.UTF_16BE;
        }
        return start == 0xfffe || (start > 0 && (start & 0x80ff) == 0)
                ? StandardCharsets.UTF_16LE
                : StandardCharsets.UTF_8;
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        while (!decoded.hasRemaining()) {
            if (ended) {
                return -1;
            }
            decodeMore();
        }
        int count = Math.min(length, decoded.remaining());
        decoded.get(into, offset, count);
        return count;
    }

    private void decodeMore() throws IOException {
        byte[] more = in.readNBytes(bytes.compact().remaining());
        ended = more.length == 0;
        decoder.decode(bytes.put(more).flip(), decoded.clear(), ended);
        decoded.flip();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
