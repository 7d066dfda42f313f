package io.concordat.benchmark.jgroups;

import io.concordat.benchmark.load.EmbeddedLedger;
import io.concordat.benchmark.load.LedgerLoad;
import io.concordat.benchmark.load.PlainLedger;
import io.concordat.benchmark.load.PlainMachine;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jgroups.raft.RaftHandle;

/** A program that embeds a member of jgroups-raft. Arguments: its number from 0, the base port, its directory. */
public final class JgroupsLedger implements EmbeddedLedger {
    private final RaftHandle raft;

    private JgroupsLedger(RaftHandle raft) {
        this.raft = raft;
    }

    public static void main(String[] arguments) {
        LedgerLoad.serve(() -> new JgroupsLedger(start(arguments, new PlainLedger())));
    }

    static RaftHandle start(String[] arguments, PlainMachine machine) throws Exception {
        int self = Integer.parseInt(arguments[0]);
        int basePort = Integer.parseInt(arguments[1]);
        RaftHandle raft =
                JgroupsMember.join(JgroupsMember.channel(self, basePort, arguments[2]), new JgroupsMachine(machine));
        // The next member starts when this line is in the log.
        System.err.println("ready");
        return raft;
    }

    static CompletableFuture<Long> submit(RaftHandle raft, byte[] request) throws Exception {
        return raft.setAsync(request, 0, request.length, null).thenApply(JgroupsLedger::decode);
    }

    @Override
    public CompletableFuture<Long> add(String account, long amount) throws Exception {
        return submit(raft, PlainLedger.request(account, amount));
    }

    @Override
    public CompletableFuture<Long> balance(String account) throws Exception {
        byte[] request = PlainLedger.request(account, 0);
        return raft.getAsync(request, 0, request.length, null).thenApply(JgroupsLedger::decode);
    }

    @Override
    public boolean leads() {
        return raft.isLeader();
    }

    private static long decode(byte[] reply) {
        return ByteBuffer.wrap(reply).getLong();
    }
}
