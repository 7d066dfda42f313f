package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import io.concordat.benchmark.load.EmbeddedLedger;
import io.concordat.benchmark.load.LedgerLoad;
import io.concordat.benchmark.load.PlainLedger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A program that embeds a member of SOFAJRaft. Arguments: its number from 0, the base port, its directory. */
public final class JraftLedger implements EmbeddedLedger {
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final byte[] NO_CONTEXT = {};

    private final PlainLedger ledger = new PlainLedger();
    private final CliClientServiceImpl forwarding = new CliClientServiceImpl();
    private final Node node;

    private JraftLedger(String[] arguments) {
        node = JraftMember.start(arguments, new JraftBalances(ledger));
        forwarding.init(new CliOptions());
    }

    public static void main(String[] arguments) {
        LedgerLoad.serve(() -> new JraftLedger(arguments));
    }

    @Override
    public CompletableFuture<Long> add(String account, long amount)
            throws IOException, InterruptedException, RemotingException {
        byte[] request = PlainLedger.request(account, amount);
        CompletableFuture<Long> balance = new CompletableFuture<>();
        // Without the node's lock, for which the call would compete with replication.
        if (node.isLeader(false)) {
            node.apply(new Task(ByteBuffer.wrap(request), new Waiting(reply -> complete(balance, reply))));
            return balance;
        }
        // A follower of SOFAJRaft refuses commands, so its program must forward them.
        PeerId leader = node.getLeaderId();
        if (leader == null) {
            throw new IOException("SOFAJRaft has no leader");
        }
        forwarding
                .getRpcClient()
                .invokeAsync(
                        leader.getEndpoint(),
                        new Increment(request),
                        (reply, failure) -> complete(balance, failure == null ? reply : failure),
                        TIMEOUT_MILLIS);
        return balance;
    }

    @Override
    public CompletableFuture<Long> balance(String account) {
        CompletableFuture<Long> balance = new CompletableFuture<>();
        node.readIndex(NO_CONTEXT, new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                complete(balance, status.isOk() ? ledger.balance(account) : status);
            }
        });
        return balance;
    }

    @Override
    public boolean leads() {
        return node.isLeader();
    }

    private static void complete(CompletableFuture<Long> balance, Object reply) {
        if (reply instanceof Long value) {
            balance.complete(value);
        } else {
            balance.completeExceptionally(new IOException(String.valueOf(reply)));
        }
    }
}
