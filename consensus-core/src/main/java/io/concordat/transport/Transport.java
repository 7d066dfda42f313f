package io.concordat.transport;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import java.util.concurrent.Executor;

/**
 * Sends frames between nodes, and between nodes and clients. Thread-safe; nothing here blocks.
 *
 * <p>Frames arrive at most once, and in order per peer and lane. Frames in flight are lost when a connection breaks;
 * protocols send again. The transport connects to all peers by itself and retries with backoff. It refuses nodes with
 * another cluster, key, wire version or configuration.
 */
public interface Transport extends AutoCloseable {
    /**
     * Starts to listen and to connect. Callbacks run on I/O threads, in order per peer and lane, and per client
     * connection.
     */
    void start(PeerReceiver peers, ClientReceiver clients);

    /** Sends a frame, or drops it if there is no connection or the peer's outbound bound is reached. */
    void send(int node, Lane lane, Frame frame);

    /**
     * Runs {@code task}, which encodes a frame for this lane, on the connection's I/O thread, or in {@code pool} if
     * there is no connection.
     */
    default void prepare(int node, Lane lane, Executor pool, Runnable task) {
        pool.execute(task);
    }

    /**
     * Runs {@code task} when the I/O threads have got round to it, as they would to a frame that arrives now. It need
     * not run once the transport is closed.
     */
    default void afterReading(Runnable task) {
        task.run();
    }

    /**
     * Whether the handshake of the present connection has found that {@code node} has the settings and state machines
     * of this node. A transport that follows epochs compares them only while both nodes are in epoch 0.
     */
    default boolean comparedSettings(int node) {
        return true;
    }

    /**
     * Whether a frame is crossing this lane, from or to {@code node}, and takes long although its bytes keep arriving.
     * Members then wait longer before they repeat a message or suspect the peer. Asked often, so it must be cheap.
     */
    default boolean inTransit(int node, Lane lane) {
        return false;
    }

    /** Closes every connection and stops listening. Idempotent. */
    @Override
    void close();

    /** Traffic classes between two nodes. Order is kept within a lane only. A lane never delays those before it. */
    enum Lane {
        /** Votes, heartbeats, acknowledgements, requests to confirm reads. */
        CONTROL,
        /** Log entries. */
        REPLICATION,
        /** Snapshots. */
        BULK
    }

    /** Receives frames of other nodes. Called on I/O threads; must not block. */
    interface PeerReceiver {
        /** Returns what to send to {@code node} when a connection opens. */
        PeerHello hello(int node);

        /** All lanes to and from {@code node} are connected. The end of an earlier connection is reported first. */
        void connected(int node, PeerHello theirs);

        /** {@code reset}: the peer's kernel reset the connection. */
        void disconnected(int node, boolean reset);

        /** {@code flow} pauses reading from this peer while too many bytes are queued. */
        void received(int node, Lane lane, Frame frame, Flow flow);

        /** Pauses and resumes reading from one connection. Thread-safe, idempotent. */
        interface Flow {
            void pause();

            void resume();
        }
    }

    /** Receives frames of clients. Called on I/O threads, in order per connection; must not block. */
    interface ClientReceiver {
        void opened(ClientConnection client);

        void received(ClientConnection client, Frame frame);

        void closed(ClientConnection client);
    }

    /** An authenticated client connection. Thread-safe. */
    interface ClientConnection extends PeerReceiver.Flow {
        /** The client's Ed25519 public key, 32 bytes. In an insecure cluster it is not verified. */
        Bytes clientKey();

        /** Whether this is an administrator's key. */
        boolean admin();

        /** Never blocks. A client that does not read is disconnected when its outbound bound is reached. */
        void send(Frame frame);

        /**
         * As {@link #send}, for an answer that the client can ask for again. Returns false and sends nothing if it
         * would leave too little room for other frames.
         */
        default boolean offer(Frame answer) {
            send(answer);
            return true;
        }

        void close(String reason);

        /**
         * On this connection's I/O thread, runs {@code task} once that thread has passed on the frames that have
         * already arrived, those of other connections too. On any other thread, runs it at once.
         */
        default void afterReading(Runnable task) {
            task.run();
        }
    }

    /** Connects a client to nodes, by node number. Thread-safe; nothing here blocks. */
    interface ClientDialer extends AutoCloseable {
        /**
         * Opens a connection. The listener gets either {@code closed} alone, or {@code opened}, frames, and {@code
         * closed}.
         */
        void dial(int node, Listener listener);

        @Override
        void close();

        /** Called on I/O threads, in order per connection. */
        interface Listener {
            void opened(Link link);

            void received(Frame frame);

            /** {@code code} is a stable error code such as CONNECTION_LOST or WRONG_CLUSTER. */
            void closed(String code, String message);
        }

        /** An open connection. */
        interface Link {
            void send(Frame frame);

            /**
             * Whether a frame has arrived only in part, or the connection is backed up with frames to send. A repeated
             * request or its answer would only queue behind them. Any thread.
             */
            default boolean inTransit() {
                return false;
            }

            void close();
        }
    }

    /**
     * What two nodes exchange when they connect, besides the proofs of their identity.
     *
     * @param start the sender's present start
     * @param seen the receiver's latest start that the sender has stored, or {@link SignedStart#NONE}. The receiver
     *     checks its own signature on it
     */
    record PeerHello(SignedStart start, SignedStart seen) {
        public long incarnation() {
            return start.incarnation();
        }

        public long bootCounter() {
            return start.boot();
        }

        /**
         * One start of a node, signed by that node. Peers store it and return it when they connect. If the node's own
         * disk does not contain a start with its signature, the disk was rolled back.
         *
         * @param boot the boot counter, increased at every start
         * @param incarnation random and new at every start, because a restored disk reaches the same boot counter again
         * @param signature 64 bytes, by the node that started
         */
        public record SignedStart(long boot, long incarnation, Bytes signature) {
            public static final int SIGNATURE_LENGTH = 64;

            public static final SignedStart NONE = new SignedStart(0, 0, Bytes.EMPTY);

            private static final Bytes DOMAIN = Bytes.utf8("concordat/start/1\n");

            public static SignedStart sign(Signer signer, Bytes cluster, int node, long boot, long incarnation) {
                return new SignedStart(boot, incarnation, signer.sign(signedBytes(cluster, node, boot, incarnation)));
            }

            /** Whether {@code node}, which has this {@code key}, signed this start. Verifies at most one signature. */
            public boolean signedBy(Verifier verifier, Bytes key, Bytes cluster, int node) {
                return signature.length() == SIGNATURE_LENGTH
                        && boot > 0
                        && verifier.verify(key, signedBytes(cluster, node, boot, incarnation), signature);
            }

            private static Bytes signedBytes(Bytes cluster, int node, long boot, long incarnation) {
                return new ByteWriter(DOMAIN.length() + cluster.length() + 20)
                        .raw(DOMAIN)
                        .raw(cluster)
                        .u32(node)
                        .u64(boot)
                        .u64(incarnation)
                        .toBytes();
            }
        }
    }
}
