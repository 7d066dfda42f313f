package io.concordat.client;

import com.google.protobuf.ByteString;
import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.internal.Release;
import io.concordat.config.Limits;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.wire.ClientWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The nodes of a test: they record what they receive, and send what the test asks for. */
final class FakeNodes implements ClientDialer {
    static final long LATENCY = 100_000;

    /** What each node names as the share of a session. */
    final Map<Integer, Integer> shares = new TreeMap<>();

    /** What each node names as the backlog of the links. */
    final Map<Integer, Integer> backlogMillis = new TreeMap<>();

    private final VirtualRuntime runtime;
    private final List<Wire> wires = new ArrayList<>();
    final List<Arrived> arrived = new ArrayList<>();
    final List<Arrived> rollCalls = new ArrayList<>();
    final Map<Integer, ClientWire.StatusReply> views = new TreeMap<>();
    final Set<Integer> down = new TreeSet<>();
    final Set<Integer> inTransit = new TreeSet<>();
    final List<Integer> dialled = new ArrayList<>();
    /** What the nodes report in a status without a hash of the state. Null leaves the answer to the test. */
    String release = Release.NUMBER;

    String rejection = "";

    String rejectionText = "rejected";
    boolean opens = true;
    long handshakeNanos = LATENCY;

    /** How much later a node answers, and accepts or refuses a connection. */
    final Map<Integer, Long> delayNanos = new TreeMap<>();

    /** A frame that {@code wire}'s node has received and not answered. */
    record Arrived(Wire wire, Frame frame) {
        Bundle bundle() {
            try {
                return Bundle.decode(frame.joinedPayload(), Limits.DEFAULTS.with(Map.of("bundleBytes", 4 << 20)));
            } catch (MalformedException e) {
                throw new AssertionError(e);
            }
        }

        List<String> commands() {
            try {
                return bundle().commands().stream().map(Bytes::toUtf8).toList();
            } catch (MalformedException e) {
                throw new AssertionError(e);
            }
        }

        int node() {
            return wire.node;
        }
    }

    /** One connection. */
    final class Wire implements Link {
        final int node;
        private final Listener listener;
        boolean closed;

        private Wire(int node, Listener listener) {
            this.node = node;
            this.listener = listener;
        }

        @Override
        public void send(Frame frame) {
            runtime.later(LATENCY, () -> {
                if (!closed) {
                    took(new Arrived(this, frame));
                }
            });
        }

        @Override
        public void close() {
            cut();
        }

        @Override
        public boolean inTransit() {
            return inTransit.contains(node);
        }

        void say(Frame frame) {
            runtime.later(LATENCY + delayNanos.getOrDefault(node, 0L), () -> {
                if (!closed) {
                    listener.received(frame);
                }
            });
        }

        void cut() {
            cut("CONNECTION_LOST");
        }

        void cut(String code) {
            if (!closed) {
                closed = true;
                arrived.removeIf(a -> a.wire == this);
                runtime.later(LATENCY, () -> listener.closed(code, "cut"));
            }
        }
    }

    FakeNodes(VirtualRuntime runtime) {
        this.runtime = runtime;
    }

    /** Opens, renews and closes sessions by itself, so that tests need only care about commands. */
    private void took(Arrived what) {
        if (isRollCall(what.frame)) {
            answerRollCall(what);
        } else if (release != null
                && what.frame.kind() == Frame.Kind.STATUS
                && statusRequest(what.frame).getAtIndex() == Long.MAX_VALUE) {
            answer(what, ClientWire.StatusReply.newBuilder().setRelease(release));
        } else if (opens
                && what.frame.kind() == Frame.Kind.BUNDLE
                && what.bundle().kind() != Bundle.Kind.COMMANDS) {
            accept(what);
        } else {
            arrived.add(what);
        }
    }

    static boolean isRollCall(Frame frame) {
        return frame.kind() == Frame.Kind.STATUS && statusRequest(frame).getBrief();
    }

    static ClientWire.StatusRequest statusRequest(Frame frame) {
        try {
            return Protobuf.decode(ClientWire.StatusRequest.parser(), frame.header());
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    private void answerRollCall(Arrived what) {
        rollCalls.add(what);
        ClientWire.StatusReply view = views.get(what.node());
        if (view != null) {
            answer(what, view.toBuilder());
        }
    }

    private void answer(Arrived what, ClientWire.StatusReply.Builder status) {
        long id = statusRequest(what.frame).getId();
        what.wire.say(Frame.of(Frame.Kind.STATUS_REPLY, 0, Protobuf.encode(status.setId(id)), Bytes.EMPTY));
    }

    /** Another node leads, and says so in the next roll call. */
    void replace(int leader) {
        name(leader % 3 + 1, 2, leader % 3 + 1);
    }

    /** From now on {@code members} answer a roll call. */
    void name(int leader, long term, int... members) {
        for (int member : members) {
            views.put(
                    member,
                    ClientWire.StatusReply.newBuilder()
                            .setLeader(leader)
                            .setTerm(term)
                            .build());
        }
    }

    @Override
    public void dial(int node, Listener listener) {
        dialled.add(node);
        runtime.later(handshakeNanos + delayNanos.getOrDefault(node, 0L), () -> {
            if (down.contains(node)) {
                listener.closed("CONNECTION_LOST", "no such node");
            } else if (!rejection.isEmpty()) {
                listener.closed(rejection, rejectionText);
            } else {
                Wire wire = new Wire(node, listener);
                wires.add(wire);
                listener.opened(wire);
            }
        });
    }

    @Override
    public void close() {
        List.copyOf(wires).forEach(Wire::cut);
    }

    void crash(int node) {
        down.add(node);
        wires(node).forEach(Wire::cut);
    }

    Stream<Wire> wires(int node) {
        return List.copyOf(wires).stream().filter(w -> w.node == node && !w.closed);
    }

    /** The oldest unanswered frame. */
    Arrived next() {
        return arrived.remove(0);
    }

    /** Answers OPEN as nodes do from engine revision 4 on. */
    void grant(Arrived open, int leader) {
        Bytes life = new ByteWriter(Long.BYTES).u64(ClientFixture.TTL.toNanos()).toBytes();
        open.wire.say(
                Frame.of(Frame.Kind.REPLIES, 0, head(open).setLeader(leader).build(), life));
    }

    void accept(Arrived what) {
        what.wire.say(Frame.of(Frame.Kind.REPLIES, 0, head(what).build(), Bytes.EMPTY));
    }

    /** Replies to each command with its own bytes and a mark. */
    void execute(Arrived what) {
        reply(
                what,
                what.bundle().firstNumber(),
                what.commands().stream().map(c -> c + "!").toList());
    }

    void reply(Arrived what, long first, List<String> results) {
        ByteWriter payload = new ByteWriter(64);
        results.forEach(result -> payload.u8(0).sized(Bytes.utf8(result)));
        what.wire.say(Frame.of(
                Frame.Kind.REPLIES,
                0,
                head(what).setFirstNumber(first).setCount(results.size()).build(),
                payload.toBytes()));
    }

    void refuse(Arrived what, String code, int leader, boolean nothingHappened) {
        what.wire.say(Frame.of(
                Frame.Kind.REPLIES,
                0,
                head(what)
                        .setError(code)
                        .setLeader(leader)
                        .setNothingHappened(nothingHappened)
                        .build(),
                Bytes.EMPTY));
    }

    /** The bundle was ordered at {@code index}, and refused when it was executed. */
    void refuseInLog(Arrived what, String code, long index) {
        Bytes header = Protobuf.encode(head(what).proto().setError(code).setIndex(index));
        what.wire.say(Frame.of(Frame.Kind.REPLIES, 0, header, Bytes.EMPTY));
    }

    /** {@code index}: a log index that the client may use. */
    void stale(Arrived what, long index) {
        what.wire.say(Frame.of(
                Frame.Kind.REPLIES,
                0,
                head(what).setFirstNumber(index).setError("SESSION_STALE").build(),
                Bytes.EMPTY));
    }

    void busy(Arrived what, int retryAfterMillis) {
        what.wire.say(Frame.of(
                Frame.Kind.REPLIES,
                0,
                head(what)
                        .setError("BUSY")
                        .setNothingHappened(true)
                        .setRetryAfterMillis(retryAfterMillis)
                        .build(),
                Bytes.EMPTY));
    }

    void leadsNoMore(Wire to, Bytes session, int leader) {
        to.say(Frame.of(
                Frame.Kind.REPLIES,
                0,
                Bytes.wrap(ClientWire.Replies.newBuilder()
                        .setSession(ByteString.copyFrom(session.toArray()))
                        .setKind(Bundle.Kind.KEEP_ALIVE.ordinal())
                        .setError("NOT_LEADER")
                        .setLeader(leader)
                        .setNothingHappened(true)
                        .build()
                        .toByteArray()),
                Bytes.EMPTY));
    }

    void events(Wire to, Bytes session, long first, String... events) {
        ByteWriter payload = new ByteWriter(64);
        for (String event : events) {
            payload.sized(Bytes.utf8(event));
        }
        to.say(Frame.of(
                Frame.Kind.EVENTS,
                0,
                Bytes.wrap(ClientWire.Events.newBuilder()
                        .setSession(ByteString.copyFrom(session.toArray()))
                        .setFirstNumber(first)
                        .setCount(events.length)
                        .build()
                        .toByteArray()),
                payload.toBytes()));
    }

    private Head head(Arrived what) {
        Bundle bundle = what.bundle();
        ClientWire.Replies.Builder offer = ClientWire.Replies.newBuilder();
        if (shares.containsKey(what.node())) {
            offer.setShare(shares.get(what.node())).setBacklogMillis(backlogMillis.getOrDefault(what.node(), 0));
        }
        return new Head(offer.setSession(ByteString.copyFrom(bundle.session().toArray()))
                .setFirstNumber(bundle.firstNumber())
                .setCount(bundle.count())
                .setKind(bundle.kind().ordinal()));
    }

    private record Head(ClientWire.Replies.Builder proto) {
        Head setFirstNumber(long first) {
            proto.setFirstNumber(first);
            return this;
        }

        Head setCount(int count) {
            proto.setCount(count);
            return this;
        }

        Head setError(String code) {
            proto.setError(code);
            return this;
        }

        Head setLeader(int leader) {
            proto.setLeader(leader);
            return this;
        }

        Head setRetryAfterMillis(int millis) {
            proto.setRetryAfterMillis(millis);
            return this;
        }

        Head setNothingHappened(boolean nothing) {
            proto.setNothingHappened(nothing);
            return this;
        }

        Bytes build() {
            return Bytes.wrap(proto.build().toByteArray());
        }
    }
}
