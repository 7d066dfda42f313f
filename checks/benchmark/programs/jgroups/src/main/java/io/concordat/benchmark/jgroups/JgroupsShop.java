package io.concordat.benchmark.jgroups;

import io.concordat.benchmark.jackson.PlainShop;
import io.concordat.benchmark.load.ShopLoad;
import org.jgroups.raft.RaftHandle;

/** A program that embeds the shop with jgroups-raft. It takes the arguments of {@link JgroupsLedger}. */
public final class JgroupsShop {
    private JgroupsShop() {}

    public static void main(String[] arguments) {
        ShopLoad.serve(() -> {
            RaftHandle raft = JgroupsLedger.start(arguments, new PlainShop());
            // By default, it would write the whole state after each megabyte of requests.
            raft.raft().maxLogSize(PlainShop.SNAPSHOT_EVERY_BYTES);
            return new ShopLoad(request -> JgroupsLedger.submit(raft, PlainShop.encode(request)), raft::isLeader);
        });
    }
}
