package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.concordat.benchmark.load.PlainLedger;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The ledger as a state machine of SOFAJRaft. */
final class JraftBalances extends StateMachineAdapter {
    private static final String FILE = "balances";

    private final PlainLedger ledger;

    JraftBalances(PlainLedger ledger) {
        this.ledger = ledger;
    }

    @Override
    public void onApply(Iterator commands) {
        for (; commands.hasNext(); commands.next()) {
            // The leader may still be sending this buffer to a follower.
            long balance = ledger.execute(commands.getData().duplicate());
            if (commands.done() instanceof Waiting waiting) {
                waiting.caller().accept(balance);
            }
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            ledger.save(new DataOutputStream(bytes));
            Files.write(Path.of(writer.getPath(), FILE), bytes.toByteArray());
            writer.addFile(FILE);
            done.run(Status.OK());
        } catch (IOException e) {
            done.run(new Status(RaftError.EIO, "%s", e));
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(Path.of(reader.getPath(), FILE)))) {
            ledger.load(in);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
