package io.concordat.benchmark.floor;

import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Executes a batch when this node and one follower have synced it. All methods but the start run on the loop. */
final class FloorLeader {
    /** As in Concordat. Commands that arrive while so many batches are undecided share the next batch. */
    private static final int MOST_UNDECIDED = 2;

    /** A real digest would cover the headers of the bundles, which are hashed already. That costs almost nothing. */
    private static final byte[] DIGEST = new byte[Message.DIGEST_BYTES];

    private final Links links;
    private final SyncedLog log;
    private final List<Channel> followers = new ArrayList<>();
    private final Deque<Batch> proposed = new ArrayDeque<>();
    private Batch open = new Batch(1);
    private long durableHere;
    private long durableElsewhere;
    private long counter;

    FloorLeader(Links links, SyncedLog log) {
        this.links = links;
        this.log = log;
    }

    /** The followers must be listening already, on the two ports after {@code port}. */
    void start(int port) throws InterruptedException {
        followers.add(links.connect(port + 1, (follower, message) -> onAcknowledgement(message)));
        followers.add(links.connect(port + 2, (follower, message) -> onAcknowledgement(message)));
        links.listen(port, this::onBundle);
    }

    private void onBundle(Channel client, Message bundle) {
        bundle.checkSignature();
        bundle.checkPayload();
        if (open.isEmpty()) {
            // The loop runs its tasks after it has read all sockets, so their bundles join this batch too.
            links.loop.execute(this::advance);
        }
        open.add(client, bundle);
    }

    /** The slower follower says nothing new, so its signature is not checked. */
    private void onAcknowledgement(Message acknowledgement) {
        if (acknowledgement.number() > durableElsewhere) {
            acknowledgement.checkSignature();
            durableElsewhere = acknowledgement.number();
            links.loop.execute(this::advance);
        }
    }

    private void advance() {
        long decided = Math.min(durableHere, durableElsewhere);
        while (!proposed.isEmpty() && proposed.getFirst().index <= decided) {
            counter = proposed.removeFirst().execute(counter);
        }
        if (!open.isEmpty() && proposed.size() < MOST_UNDECIDED) {
            propose(open);
            open = new Batch(open.index + 1);
        }
    }

    private void propose(Batch batch) {
        proposed.addLast(batch);
        byte[] entry = batch.encode();
        log.append(batch.index, entry, () -> {
            durableHere = batch.index;
            advance();
        });
        Message proposal = Message.signed(batch.index, DIGEST, entry);
        for (Channel follower : followers) {
            Links.send(follower, proposal);
        }
    }
}
