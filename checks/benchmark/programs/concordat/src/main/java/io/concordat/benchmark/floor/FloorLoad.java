package io.concordat.benchmark.floor;

import io.concordat.benchmark.load.Connection;
import io.concordat.benchmark.load.LoadProcess;
import io.concordat.benchmark.load.SharedKey;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.Queue;

/** The client process of the floor. Commands that wait together share a signed bundle. Arguments: port, key store. */
public final class FloorLoad implements Connection {
    private static final int BUNDLES_IN_FLIGHT = 2;

    private final Links links;
    private final Channel leader;

    // On the loop.
    private final Queue<Reply> unanswered = new ArrayDeque<>();
    private int unsent;
    private int bundles;
    private boolean flushDue;

    private FloorLoad(Links links, int port) throws InterruptedException {
        this.links = links;
        this.leader = links.connect(port, (from, values) -> answered(values));
    }

    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        Links links = new Links(new SharedKey(Path.of(arguments[1])));
        LoadProcess.serve(() -> new FloorLoad(links, Integer.parseInt(arguments[0])));
    }

    @Override
    public void send(int slot, Reply reply) {
        if (!links.loop.inEventLoop()) {
            links.loop.execute(() -> send(slot, reply));
            return;
        }
        unanswered.add(reply);
        unsent++;
        if (!flushDue) {
            flushDue = true;
            links.loop.execute(this::flush);
        }
    }

    /** Splits the outstanding commands evenly, so that the leader works on one bundle while another is on its way. */
    private void flush() {
        flushDue = false;
        while (unsent > 0 && bundles < BUNDLES_IN_FLIGHT) {
            int commands = Math.min(unsent, (unanswered.size() + BUNDLES_IN_FLIGHT - 1) / BUNDLES_IN_FLIGHT);
            byte[] payload = new byte[commands * PAYLOAD_BYTES];
            Links.send(leader, Message.signed(commands, Message.sha256(payload), payload));
            unsent -= commands;
            bundles++;
        }
    }

    private void answered(Message values) {
        bundles--;
        // The replies send the next commands, which leave together.
        flushDue = true;
        for (long command = 0; command < values.number(); command++) {
            unanswered.remove().succeeded();
        }
        flush();
    }
}
