package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.Node;
import io.concordat.benchmark.jackson.PlainShop;
import io.concordat.benchmark.load.ShopLoad;

/** A program that embeds the shop with SOFAJRaft. It takes the arguments of {@link JraftLedger}. */
public final class JraftShop {
    private JraftShop() {}

    public static void main(String[] arguments) {
        ShopLoad.serve(() -> {
            JraftMachine machine = new JraftMachine(new PlainShop());
            // A timer would put most snapshots into the turns of other systems.
            Node node = JraftMember.start(arguments, machine, 0);
            machine.snapshotEvery(PlainShop.SNAPSHOT_EVERY_BYTES, node);
            JraftWriter writer = new JraftWriter(node);
            return new ShopLoad(request -> writer.submit(PlainShop.encode(request)), node::isLeader);
        });
    }
}
