package io.concordat.engine.internal.replica;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client's connection as the node sees it; keeps what it is sent. */
public class FakeClient implements ClientConnection {
    private final Bytes key;
    private final List<Frame> frames = Collections.synchronizedList(new ArrayList<>());
    private volatile @Nullable String closed;

    private volatile boolean paused;

    public FakeClient(Signer signer) {
        key = signer.publicKey();
    }

    List<Frame> frames(Frame.Kind kind) {
        synchronized (frames) {
            return frames.stream().filter(f -> f.kind() == kind).toList();
        }
    }

    /** "first+count" for results, "first+count ERROR" for refusals, with a "?" when something may have happened. */
    List<String> replies() {
        return frames(Frame.Kind.REPLIES).stream().map(FakeClient::describe).toList();
    }

    private static String describe(Frame frame) {
        ClientWire.Replies header = parse(frame);
        String range = header.getFirstNumber() + "+" + header.getCount();
        if (header.getError().isEmpty()) {
            return range;
        }
        return range + " " + header.getError() + (header.getNothingHappened() ? "" : "?")
                + (header.getLeader() == 0 ? "" : " ask " + header.getLeader());
    }

    static ClientWire.Replies parse(Frame frame) {
        try {
            return ClientWire.Replies.parseFrom(frame.header().toArray());
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    List<ClientWire.QueryReply> answers() {
        return frames(Frame.Kind.QUERY_REPLY).stream()
                .map(f -> {
                    try {
                        return ClientWire.QueryReply.parseFrom(f.header().toArray());
                    } catch (com.google.protobuf.InvalidProtocolBufferException e) {
                        throw new AssertionError(e);
                    }
                })
                .toList();
    }

    @Nullable
    String closedBecause() {
        return closed;
    }

    @Override
    public Bytes clientKey() {
        return key;
    }

    @Override
    public boolean admin() {
        return false;
    }

    @Override
    public void send(Frame frame) {
        frames.add(frame);
    }

    @Override
    public void close(String reason) {
        closed = reason;
    }

    /** Whether the node has stopped reading from this connection. */
    boolean paused() {
        return paused;
    }

    @Override
    public void pause() {
        paused = true;
    }

    @Override
    public void resume() {
        paused = false;
    }
}
