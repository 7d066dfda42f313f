package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.error.RemotingException;
import io.concordat.benchmark.load.EmbeddedLedger;
import io.concordat.benchmark.load.LedgerLoad;
import io.concordat.benchmark.load.PlainLedger;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** A program that embeds a member of SOFAJRaft. Arguments: its number from 0, the base port, its directory. */
public final class JraftLedger implements EmbeddedLedger {
    private static final byte[] NO_CONTEXT = {};

    private final PlainLedger ledger = new PlainLedger();
    private final JraftWriter writer;
    private final Node node;

    private JraftLedger(String[] arguments) {
        node = JraftMember.start(arguments, new JraftMachine(ledger), JraftMember.SNAPSHOT_SECONDS);
        writer = new JraftWriter(node);
    }

    public static void main(String[] arguments) {
        LedgerLoad.serve(() -> new JraftLedger(arguments));
    }

    @Override
    public CompletableFuture<Long> add(String account, long amount)
            throws IOException, InterruptedException, RemotingException {
        return writer.submit(PlainLedger.request(account, amount));
    }

    @Override
    public CompletableFuture<Long> balance(String account) {
        CompletableFuture<Long> balance = new CompletableFuture<>();
        node.readIndex(NO_CONTEXT, new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                JraftWriter.complete(balance, status.isOk() ? ledger.balance(account) : status);
            }
        });
        return balance;
    }

    @Override
    public boolean leads() {
        return node.isLeader();
    }
}
