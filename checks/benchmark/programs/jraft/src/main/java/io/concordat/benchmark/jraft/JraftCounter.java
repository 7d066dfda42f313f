package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Each command adds one. SOFAJRaft calls these methods from one thread. */
final class JraftCounter extends StateMachineAdapter {
    private static final String FILE = "value";

    private long value;

    @Override
    public void onApply(Iterator commands) {
        for (; commands.hasNext(); commands.next()) {
            value++;
            if (commands.done() instanceof Waiting waiting) {
                waiting.caller().accept(value);
            }
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        try {
            Files.writeString(Path.of(writer.getPath(), FILE), Long.toString(value));
            writer.addFile(FILE);
            done.run(Status.OK());
        } catch (IOException e) {
            done.run(new Status(RaftError.EIO, "%s", e));
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            value = Long.parseLong(Files.readString(Path.of(reader.getPath(), FILE)));
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
