package io.concordat.acceptance.changes;

import io.concordat.Concordat;
import io.concordat.api.Group;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.node.RocksDbStores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/** A member with {@link Series} in a directory of stores next to its own, as release 0.11 advised. */
public final class SeriesMember {
    private static final String GROUP = "series";
    private static final int PAGE = 1_000;

    private SeriesMember() {}

    /**
     * Takes the node's directory, and tasks: {@code fill:NAME:COUNT}, {@code check:NAME:COUNT}, {@code load:NAME},
     * {@code note:TEXT}.
     */
    public static void main(String[] args) throws Exception {
        run(new RocksDbStores(Path.of(args[0] + "-stores")).onDisk(GROUP, Series::new), args);
    }

    static void run(Supplier<StateMachine> machines, String[] args) throws Exception {
        Node node = Concordat.node(Path.of(args[0])).host(GROUP, machines).start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        while (!node.ready()) {
            Thread.sleep(100);
        }
        Group group = node.group(GROUP).within(Duration.ofMinutes(2));
        long lost = 0;
        for (String task : List.of(args).subList(1, args.length)) {
            String[] words = task.split(":", -1);
            switch (words[0]) {
                case "fill" -> write(group, words[1], Integer.parseInt(words[2]), PAGE);
                case "load" -> write(group, words[1], Integer.MAX_VALUE, 1);
                case "note" ->
                    group.submit(Bytes.utf8("note=" + words[1])).join().orThrow();
                case "check" -> lost += countLost(group, words[1], Integer.parseInt(words[2]));
                default -> throw new IllegalArgumentException("no task " + task);
            }
        }
        System.out.println("{\"lost\":" + lost + "}");
        new CountDownLatch(1).await();
    }

    /** After each acknowledgement, prints the task that checks it. */
    private static void write(Group group, String name, int count, int step) throws InterruptedException {
        for (int from = 0; from < count; from += step) {
            int to = Math.min(count, from + step);
            group.submit(Bytes.utf8(name + " " + from + " " + to)).join().orThrow();
            System.out.print("check:" + name + ":" + to + "\n");
            Thread.sleep(10);
        }
    }

    private static long countLost(Group group, String name, int count) {
        long lost = count;
        for (int from = 0; from < count; from += PAGE) {
            Bytes page = Bytes.utf8(name + " " + from + " " + Math.min(count, from + PAGE));
            lost -= Long.parseLong(group.query(page).join().orThrow().toUtf8());
        }
        return lost;
    }
}
