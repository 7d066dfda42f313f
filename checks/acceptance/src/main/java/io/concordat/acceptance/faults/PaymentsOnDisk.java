package io.concordat.acceptance.faults;

import example.Payments;
import example.Payments.Request;
import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.api.OutboxRelay;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.records.RecordCodec;
import java.nio.file.Path;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;

/**
 * The successor of {@link PaymentsFill}, which also hosts the machine on disk and relays its notices. Until the move is
 * complete, all three members send the same new transfers and repeat old ones. Then each repeats a third of the old.
 */
public final class PaymentsOnDisk {
    private static final int ROUND = 10;

    private PaymentsOnDisk() {}

    /** Takes the node's directory, the receiver's port, a prefix for new ids, and the number of old transfers. */
    public static void main(String[] args) throws Exception {
        Node node = Concordat.node(Path.of(args[0]))
                .host("payments", Payments::new)
                .host("payments", Concordat.onDisk(Payments::new))
                .start();
        int port = Integer.parseInt(args[1]);
        int old = Integer.parseInt(args[3]);
        OutboxRelay.of("notices", RecordCodec.of(Request.Transfer.class))
                .start(node, "payments", 200, (origin, batch) -> {
                    SortedMap<Long, String> ids = new TreeMap<>();
                    batch.forEach((number, transfer) -> ids.put(number, transfer.id()));
                    NoticeReceiver.send(port, ids);
                });
        Random random = new Random(node.id());
        int booked = 0;
        for (long left = -1; left != 0; Thread.sleep(100)) {
            booked += PaymentsFill.transfer(node, args[2], booked + 1, booked + ROUND);
            int repeated = random.nextInt(old - ROUND);
            PaymentsFill.transfer(node, "old", repeated + 1, repeated + ROUND);
            var metrics = ((HostedNode) node).metrics().get("payments");
            left = metrics == null ? -1 : metrics.getMachineOrDefault("disk.unmoved", -1);
            System.out.print(
                    "unmoved " + left + "\nleader " + node.status("payments").leader() + "\n");
        }
        PaymentsFill.transfer(node, "old", old * (node.id() - 1) / 3 + 1, old * node.id() / 3);
        PaymentsFill.transfer(node, args[2], 1, booked);
        System.out.println("{\"booked\":" + booked + "}");
        new CountDownLatch(1).await();
    }
}
