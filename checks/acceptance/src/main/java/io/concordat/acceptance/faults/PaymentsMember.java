package io.concordat.acceptance.faults;

import example.Payments;
import example.Payments.Reply;
import example.Payments.Request;
import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/**
 * One of three members that host {@link Payments}. It relays notices, and sends two thirds of all transfers, so each is
 * sent by two members. It prints the bookings in its replies, and those that its listener gets.
 */
public final class PaymentsMember {
    private PaymentsMember() {}

    /** Takes the node's directory, the receiver's port, a prefix for ids, and a file with the number of transfers. */
    public static void main(String[] args) throws Exception {
        Node node =
                Concordat.node(Path.of(args[0])).host("payments", Payments::new).start();
        int port = Integer.parseInt(args[1]);
        Payments.RELAY.start(
                node, "payments", (origin, number, transfer) -> NoticeReceiver.send(port, number, transfer.id()));
        TypedGroup<Request, Object> payments =
                node.group("payments", Payments.CODEC).within(Duration.ofMinutes(3));
        payments.listen(
                0, batch -> batch.changes().forEach(change -> print("heard", change.command(), change.reply())));
        for (int i = 1; i <= Integer.parseInt(Files.readString(Path.of(args[3])).strip()); i++) {
            if (i % 3 != node.id() % 3) {
                var transfer = new Request.Transfer(args[2] + i, Payments.WORLD, "ann", 1, "");
                print("reply", transfer, payments.call(transfer).get());
                Thread.sleep(20);
            }
        }
        long balance = payments.call(new Request.Balance("ann")).get();
        System.out.println("{\"balance\":" + balance + "}");
        new CountDownLatch(1).await();
    }

    private static void print(String source, Request request, Object reply) {
        System.out.println(source + " "
                + (reply instanceof Reply.Booked booked
                        ? booked.number() + " " + ((Request.Transfer) request).id()
                        : reply));
    }
}
