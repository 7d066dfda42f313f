package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.concordat.benchmark.load.PlainMachine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A plain machine as a state machine of SOFAJRaft. */
final class JraftMachine extends StateMachineAdapter {
    private static final String FILE = "state";

    private final PlainMachine machine;
    private volatile long snapshotBytes = Long.MAX_VALUE;
    private volatile Runnable startSnapshot = () -> {};
    private long unsavedBytes;

    JraftMachine(PlainMachine machine) {
        this.machine = machine;
    }

    void snapshotEvery(long bytes, Node node) {
        startSnapshot = () -> node.snapshot(status -> System.err.println("a snapshot has ended: " + status));
        snapshotBytes = bytes;
    }

    @Override
    public void onApply(Iterator commands) {
        for (; commands.hasNext(); commands.next()) {
            unsavedBytes += commands.getData().remaining();
            // The leader may still be sending this buffer to a follower.
            long reply = machine.execute(commands.getData().duplicate());
            if (commands.done() instanceof Waiting waiting) {
                waiting.caller().accept(reply);
            }
        }
        if (unsavedBytes >= snapshotBytes) {
            unsavedBytes = 0;
            // It waits for room in the queue that this thread empties.
            new Thread(startSnapshot, "start-snapshot").start();
        }
    }

    /** Writes in the background, so that commands go on meanwhile. */
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        PlainMachine.Snapshot snapshot = machine.snapshot();
        new Thread(() -> done.run(write(snapshot, writer)), "write-snapshot").start();
    }

    private static Status write(PlainMachine.Snapshot snapshot, SnapshotWriter writer) {
        Path file = Path.of(writer.getPath(), FILE);
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            snapshot.writeTo(out);
            writer.addFile(FILE);
            return Status.OK();
        } catch (IOException e) {
            return new Status(RaftError.EIO, "%s", e);
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        Path file = Path.of(reader.getPath(), FILE);
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            machine.load(in);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
