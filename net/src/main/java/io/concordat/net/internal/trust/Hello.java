package io.concordat.net.internal.trust;

import com.google.protobuf.ByteString;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.internal.Release;
import io.concordat.error.ErrorCode;
import io.concordat.net.wire.HelloWire;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The first frame of a connection, in both directions.
 *
 * @param node the sender, 0 for a client
 * @param toNode the intended receiver, 0 in an answer to a client
 * @param lane null but between peers
 * @param attempt which set of lanes the connection belongs to; rises within one incarnation of the dialler
 * @param configuration the agreed configuration by key; empty if the sender is a client without it
 * @param key the public key that the sender claims; used only in an insecure cluster
 * @param epoch the newest one of the sender
 * @param address the IP address at which a node that dials listens; empty if it has not said so
 * @param release the release of the sender, such as {@code 0.15.0}; empty before release 0.15
 */
public record Hello(
        int minVersion,
        int maxVersion,
        Bytes cluster,
        ConnectionRole role,
        int node,
        int toNode,
        @Nullable Lane lane,
        long attempt,
        PeerHello facts,
        SortedMap<String, String> configuration,
        Bytes key,
        long epoch,
        Bytes address,
        String release) {
    /** An agreed key that only nodes compare: the revision of the rules by which they execute a log. */
    public static final String ENGINE = "engine-revision";

    /** An agreed key that only nodes compare: the versions of their state machines. */
    public static final String MACHINES = "state-machine";

    static final int MIN_VERSION = 1;
    static final int MAX_VERSION = 1;
    /** Release 0.15 refuses a hello without these bits. */
    private static final int ABILITIES = 7;

    private static final int MAX_KEYS = 128;
    private static final Pattern KEY = Pattern.compile("[a-z0-9.-]{1,64}");
    private static final Pattern VALUE = Pattern.compile("[ -~]{0,64}");
    private static final Set<String> OF_THE_BUILD = Set.of(ENGINE, MACHINES);

    public static final PeerHello NO_FACTS = new PeerHello(SignedStart.NONE, SignedStart.NONE);

    public Frame toFrame() {
        Bytes header = Protobuf.encode(HelloWire.Hello.newBuilder()
                .setMinVersion(minVersion)
                .setMaxVersion(maxVersion)
                .setCluster(Protobuf.string(cluster))
                .setRole(role.code())
                .setNode(node)
                .setToNode(toNode)
                .setLane(lane == null ? 0 : lane.ordinal() + 1)
                .setAttempt(attempt)
                .setIncarnation(facts.start().incarnation())
                .setBootCounter(facts.start().boot())
                .setStartSignature(Protobuf.string(facts.start().signature()))
                .setLastSeenBoot(facts.seen().boot())
                .setLastSeenIncarnation(facts.seen().incarnation())
                .setLastSeenSignature(Protobuf.string(facts.seen().signature()))
                .putAllConfiguration(configuration)
                .setKey(Protobuf.string(key))
                .setEpoch(epoch)
                .setAbilities(ABILITIES)
                .setAddress(Protobuf.string(address))
                .setRelease(release));
        return Frame.of(Frame.Kind.HELLO, 0, header, Bytes.EMPTY);
    }

    public static Hello decode(Frame frame) throws MalformedException {
        if (frame.kind() != Frame.Kind.HELLO || !frame.payload().isEmpty()) {
            throw new MalformedException("expected a hello, found " + frame.kind());
        }
        Bytes header = frame.header();
        HelloWire.Hello wire = Protobuf.decode(HelloWire.Hello.parser(), header);
        ConnectionRole role = ConnectionRole.of(wire.getRole());
        if (wire.getEpoch() < 0) {
            throw new MalformedException("hello: epoch " + Long.toUnsignedString(wire.getEpoch()) + " is too large");
        }
        if (!VALUE.matcher(wire.getRelease()).matches()) {
            throw new MalformedException("hello: a malformed release");
        }
        return new Hello(
                wire.getMinVersion(),
                wire.getMaxVersion(),
                Protobuf.bytes(wire.getCluster()),
                role,
                wire.getNode(),
                wire.getToNode(),
                role == ConnectionRole.PEER ? lane(wire.getLane()) : null,
                wire.getAttempt(),
                new PeerHello(
                        start(wire.getBootCounter(), wire.getIncarnation(), wire.getStartSignature()),
                        start(wire.getLastSeenBoot(), wire.getLastSeenIncarnation(), wire.getLastSeenSignature())),
                configuration(wire.getConfigurationMap()),
                Protobuf.bytes(wire.getKey()),
                wire.getEpoch(),
                Protobuf.bytes(wire.getAddress()),
                wire.getRelease());
    }

    public Hello inEpoch(long other) {
        return with(configuration, other, address);
    }

    public Hello from(Bytes listening) {
        return with(configuration, epoch, listening);
    }

    private Hello with(SortedMap<String, String> agreed, long newest, Bytes listening) {
        return new Hello(
                minVersion,
                maxVersion,
                cluster,
                role,
                node,
                toNode,
                lane,
                attempt,
                facts,
                agreed,
                key,
                newest,
                listening,
                release);
    }

    /** Checks what must agree in every connection; null if it does. */
    public @Nullable RejectReason foreign(Bytes ourCluster) {
        if (minVersion > MAX_VERSION || maxVersion < MIN_VERSION || minVersion > maxVersion) {
            return new RejectReason(
                    ErrorCode.WRONG_VERSION,
                    "wire versions " + minVersion + " to " + maxVersion + " do not overlap " + MIN_VERSION + " to "
                            + MAX_VERSION);
        }
        if (!cluster.equals(ourCluster)) {
            return new RejectReason(
                    ErrorCode.WRONG_CLUSTER,
                    "this is cluster " + ourCluster.toHex() + ", not " + cluster
                            + "; check the address, and after a founding compare the fingerprints");
        }
        return null;
    }

    /** Why the sender's release cannot work with this one; null if it can. A sender can lie only to its own cost. */
    @Nullable
    RejectReason tooOld() {
        return Release.isTooOld(release)
                ? new RejectReason(
                        ErrorCode.WRONG_VERSION, node == 0 ? Release.refusalOfClient() : Release.refusalOfNode(node))
                : null;
    }

    /** Checks what must agree in epoch 0; null if it does. */
    @Nullable
    RejectReason mismatch(Bytes ourCluster, SortedMap<String, String> ourConfiguration) {
        RejectReason foreign = foreign(ourCluster);
        if (foreign != null) {
            return foreign;
        }
        // Nodes must agree exactly. A client may omit the configuration, and gains nothing by that.
        boolean silentClient = role != ConnectionRole.PEER && configuration.isEmpty();
        boolean betweenNodes = role == ConnectionRole.PEER && toNode != 0;
        SortedMap<String, String> theirs = betweenNodes ? configuration : forClients(configuration);
        SortedMap<String, String> ours = betweenNodes ? ourConfiguration : forClients(ourConfiguration);
        if (!silentClient && !theirs.equals(ours)) {
            return new RejectReason(ErrorCode.WRONG_CONFIGURATION, difference(theirs, ours));
        }
        return null;
    }

    /** The part of the configuration that clients have, too. */
    private static SortedMap<String, String> forClients(SortedMap<String, String> configuration) {
        TreeMap<String, String> known = new TreeMap<>(configuration);
        known.keySet().removeAll(OF_THE_BUILD);
        return known;
    }

    /** Names the first key that differs, and both values, because both sides log the text. */
    private String difference(SortedMap<String, String> theirs, SortedMap<String, String> ours) {
        TreeSet<String> keys = new TreeSet<>(ours.keySet());
        keys.addAll(theirs.keySet());
        String key = keys.stream()
                .filter(k -> !Objects.equals(ours.get(k), theirs.get(k)))
                .findFirst()
                .orElseThrow();
        String where = OF_THE_BUILD.contains(key) ? "" : " in cluster.toml";
        return key + " differs" + where + ": " + ours.getOrDefault(key, "the default") + " at node " + toNode + ", "
                + theirs.getOrDefault(key, "the default") + " at " + (node == 0 ? "the client" : "node " + node);
    }

    /** Keys and values go to logs as they are. */
    private static SortedMap<String, String> configuration(Map<String, String> wire) throws MalformedException {
        if (wire.size() > MAX_KEYS) {
            throw new MalformedException("hello: a configuration of " + wire.size() + " keys");
        }
        for (Map.Entry<String, String> entry : wire.entrySet()) {
            if (!KEY.matcher(entry.getKey()).matches()
                    || !VALUE.matcher(entry.getValue()).matches()) {
                throw new MalformedException("hello: a malformed configuration key or value");
            }
        }
        return Collections.unmodifiableSortedMap(new TreeMap<>(wire));
    }

    private static Lane lane(int code) throws MalformedException {
        Lane[] lanes = Lane.values();
        if (code < 1 || code > lanes.length) {
            throw new MalformedException("hello: lane " + Integer.toUnsignedString(code) + " is unknown");
        }
        return lanes[code - 1];
    }

    /** Checks the structure; whether the signature holds is decided where the claim would matter. */
    private static SignedStart start(long boot, long incarnation, ByteString signature) throws MalformedException {
        if (!signature.isEmpty() && signature.size() != SignedStart.SIGNATURE_LENGTH) {
            throw new MalformedException("hello: a signature has 64 bytes, not " + signature.size());
        }
        return new SignedStart(boot, incarnation, Protobuf.bytes(signature));
    }

    /**
     * The purpose of a connection. The code is part of the wire format; 0 is unused, so that a missing role is invalid.
     */
    public enum ConnectionRole {
        PEER(1),
        CLIENT(2),
        ADMIN(3),
        /** See {@code EpochExchange}. */
        EPOCHS(4);

        private final int code;

        ConnectionRole(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }

        static ConnectionRole of(int code) throws MalformedException {
            for (ConnectionRole role : values()) {
                if (role.code == code) {
                    return role;
                }
            }
            throw new MalformedException("hello: role " + Integer.toUnsignedString(code) + " is unknown");
        }
    }

    /** Why a connection is refused: sent to the other side in a REJECT frame, then the connection is closed. */
    public record RejectReason(ErrorCode code, String message) {
        private static final int LONGEST = 256;

        public Frame toFrame() {
            Bytes header = Protobuf.encode(
                    HelloWire.Reject.newBuilder().setCode(code.name()).setMessage(message));
            return Frame.of(Frame.Kind.REJECT, 0, header, Bytes.EMPTY);
        }

        /**
         * Shortens the text and removes control characters, because it comes from an unauthenticated sender and is
         * logged.
         */
        public static RejectReason decode(Bytes header) throws MalformedException {
            HelloWire.Reject reject = Protobuf.decode(HelloWire.Reject.parser(), header);
            String text = reject.getMessage();
            String cut = text.length() > LONGEST ? text.substring(0, LONGEST) : text;
            return new RejectReason(
                    ErrorCode.of(reject.getCode()).orElse(ErrorCode.INTERNAL), cut.replaceAll("\\p{Cntrl}", " "));
        }

        @Override
        public String toString() {
            return code + ": " + message;
        }
    }
}
