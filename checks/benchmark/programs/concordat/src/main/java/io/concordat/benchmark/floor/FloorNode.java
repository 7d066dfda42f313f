package io.concordat.benchmark.floor;

import io.concordat.benchmark.load.SharedKey;
import io.netty.channel.Channel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * One of the floor's three nodes. Node 0 always leads, and the floor stops working if any node fails.
 * Arguments: its number from 0, the base port, its directory, a key store.
 */
public final class FloorNode {
    private FloorNode() {}

    public static void main(String[] arguments) throws Exception {
        int self = Integer.parseInt(arguments[0]);
        int port = Integer.parseInt(arguments[1]) + self;
        Links links = new Links(new SharedKey(Path.of(arguments[3])));
        SyncedLog log = new SyncedLog(arguments[2], links.loop);
        if (self == 0) {
            new FloorLeader(links, log).start(port);
        } else {
            links.listen(port, (leader, proposal) -> follow(leader, proposal, log));
        }
        System.out.println("ready");
    }

    /** Hashes and signs while the disk syncs. */
    private static void follow(Channel leader, Message proposal, SyncedLog log) {
        proposal.checkSignature();
        CompletableFuture<Message> acknowledgement = new CompletableFuture<>();
        // This runs on the loop, so it cannot run before this method has returned.
        log.append(proposal.number(), proposal.payload(), () -> Links.send(leader, acknowledgement.join()));
        acknowledgement.complete(Message.signed(proposal.number(), Message.sha256(proposal.payload()), new byte[0]));
    }
}
