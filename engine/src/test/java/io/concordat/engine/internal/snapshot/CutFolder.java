package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import java.io.IOException;
import java.util.List;

/** A folder whose power goes at the n-th change. */
final class CutFolder implements SnapshotFolder {
    private final InMemoryFolder under;
    private long changesLeft;
    private long changes;
    private long writtenBytes;
    private long room = Long.MAX_VALUE;
    private Step duringNextSync = () -> {};

    /** What another thread does meanwhile. */
    interface Step {
        void run() throws IOException;
    }

    CutFolder(InMemoryFolder under, long changesLeft) {
        this.under = under;
        this.changesLeft = changesLeft;
    }

    long changes() {
        return changes;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    /** From now on so many bytes fit. */
    void room(long bytes) {
        room = bytes;
    }

    void duringNextSync(Step step) {
        duringNextSync = step;
    }

    private void change() throws IOException {
        if (changesLeft-- <= 0) {
            throw new IOException("the power is gone");
        }
        changes++;
    }

    @Override
    public List<String> list() {
        return under.list();
    }

    @Override
    public Bytes read(String name, int most) throws IOException {
        return under.read(name, most);
    }

    @Override
    public void write(String name, Bytes content) throws IOException {
        change();
        if (content.length() > room) {
            throw new IOException("no room");
        }
        room -= content.length();
        writtenBytes += content.length();
        under.write(name, content);
    }

    @Override
    public void sync(String name) throws IOException {
        change();
        Step meanwhile = duringNextSync;
        duringNextSync = () -> {};
        meanwhile.run();
        under.sync(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        change();
        under.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        change();
        under.delete(name);
    }

    @Override
    public void syncNames() throws IOException {
        change();
        under.syncNames();
    }
}
