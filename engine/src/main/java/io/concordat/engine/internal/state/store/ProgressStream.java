package io.concordat.engine.internal.state.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.IntConsumer;

/** Reports how much of a store's content has been read, in percent. */
public final class ProgressStream extends InputStream {
    private final InputStream content;
    private final long length;
    private final IntConsumer percent;
    private long done;

    public ProgressStream(InputStream content, long length, IntConsumer percent) {
        this.content = content;
        this.length = length;
        this.percent = percent;
    }

    @Override
    public int read() throws IOException {
        int next = content.read();
        advance(next < 0 ? 0 : 1);
        return next;
    }

    @Override
    public int read(byte[] into, int offset, int most) throws IOException {
        int count = content.read(into, offset, most);
        advance(Math.max(0, count));
        return count;
    }

    private void advance(int bytes) {
        int before = share();
        done += bytes;
        if (share() != before) {
            percent.accept(share());
        }
    }

    private int share() {
        return done == 0 ? -1 : (int) Math.min(100, 100.0 * done / length);
    }

    @Override
    public void close() throws IOException {
        content.close();
    }
}
