package io.concordat.acceptance.faults;

import example.Payments;
import io.concordat.Concordat;
import io.concordat.api.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** A member with {@link Payments} in the heap. The first one fills the state. It must compile against release 0.10. */
public final class PaymentsFill {
    private static final int OUTSTANDING = 500;

    private PaymentsFill() {}

    /** Takes the node's directory. */
    public static void main(String[] args) throws Exception {
        Node node =
                Concordat.node(Path.of(args[0])).host("payments", Payments::new).start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        if (node.id() == 1) {
            System.out.println("{\"booked\":" + transfer(node, "old", 1, Integer.MAX_VALUE) + "}");
        }
        new CountDownLatch(1).await();
    }

    /** Sends the ids in a range until the state is full, and prints their bookings. Returns how many there are. */
    static int transfer(Node node, String prefix, int first, int last) throws ExecutionException, InterruptedException {
        var payments = node.group("payments", Payments.CODEC).within(Duration.ofMinutes(3));
        int booked = 0;
        for (int next = first; next <= last && booked == next - first; ) {
            Map<String, Future<?>> replies = new LinkedHashMap<>();
            while (next <= last && replies.size() < OUTSTANDING) {
                String id = prefix + next++;
                replies.put(id, payments.submit(new Payments.Request.Transfer(id, Payments.WORLD, "ann", 1, "")));
            }
            for (Map.Entry<String, Future<?>> reply : replies.entrySet()) {
                try {
                    long number = ((Payments.Reply.Booked) reply.getValue().get()).number();
                    System.out.print("reply " + number + " " + reply.getKey() + "\n");
                    booked++;
                } catch (ExecutionException e) {
                    if (!e.toString().contains("STATE_FULL")) {
                        throw e;
                    }
                }
            }
        }
        return booked;
    }
}
