package io.concordat.client;

import static io.concordat.client.ReceiptFixture.signer;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.concordat.approval.internal.Approvals;
import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.change.internal.MemoryReport;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.Objection;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.Release;
import io.concordat.change.internal.parts.Abilities;
import io.concordat.client.FakeNodes.Arrived;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.survey.Survey;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.crypto.Verifier;
import io.concordat.crypto.Verifier.CachingVerifier;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.feed.internal.FeedPage;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.transport.Frame;
import io.concordat.transport.wire.ClientWire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Fake nodes with real certificates, in virtual time. They share one state, and a test makes single ones deviate. */
final class ChangingNodes {
    static final Bytes CLUSTER = Bytes.wrap(new byte[16]);
    static final Bytes ADMIN = signer(100).publicKey();
    private static final Verifier VERIFIER = new CachingVerifier(new Ed25519Verifier());

    final VirtualRuntime runtime = new VirtualRuntime(5);
    final FakeNodes network = new FakeNodes(runtime);
    final EpochHistory first;
    final List<String> executed = new ArrayList<>();
    /** All that the nodes have received. */
    final List<Arrived> received = new ArrayList<>();

    private final SortedMap<Integer, Node> nodes = new TreeMap<>();
    private final Set<String> numbers = new TreeSet<>();
    EpochHistory history;
    Configuration present;
    /** Whether commands are executed without a reply. */
    boolean withholdsReplies;

    /** Whether the client's transport rejects the answers to queries. It ends when the client fetches epochs. */
    boolean answersAreTooLong;

    /** The digest that each administrator has approved. */
    final SortedMap<Bytes, Hash> approvals = new TreeMap<>();

    /** The change that waits for approvals. */
    Configuration pending;

    boolean losesChanges;
    boolean settles = true;

    /** How one node deviates. */
    static final class Node {
        boolean silent;
        /** It answers everything but queries. */
        boolean holdsQueries;

        Map<String, String> conditions = Map.of();
        boolean unchanging;
        String release = Release.NUMBER;
        int revision = 2;
        List<Objection> objections = List.of();
        /** The epoch that it names instead of the true one; then it also answers everything, with false results. */
        long claims = -1;

        /** The time to live that its answers to OPEN name; 0 for none. */
        long grants;

        EpochUpdate offers;
        /** Its answer to every question for changes. */
        FeedPage changes = new FeedPage(0, 0, 0, List.of(), false);

        String refusal = "";
        long applied = 50;
        String state = "equal";
        List<String> versions = List.of("1");
        UnaryOperator<Configuration> files = UnaryOperator.identity();
    }

    ChangingNodes(String protocol, int voters) {
        network.release = null;
        network.opens = false;
        Roster roster = new Roster(
                protocol,
                IntStream.rangeClosed(1, voters).mapToObj(n -> member(n, true)).toList());
        present = Configuration.first(
                roster,
                List.of(new EnrolledClient("admin", ADMIN, true)),
                List.of(new GroupDefinition(0, "main", List.of("counter"), List.of("1"), 0)),
                Settings.NONE,
                2);
        first = new EpochHistory(CLUSTER, roster);
        history = first;
    }

    static ClusterMember member(int node, boolean voter) {
        return new ClusterMember(node, signer(node).publicKey(), voter, "h" + node, 1, 2, "");
    }

    Node node(int number) {
        return nodes.computeIfAbsent(number, n -> new Node());
    }

    /** A client that knows only epoch 0. */
    ClientCore client() {
        Roster roster = first.roster();
        ClientSetup setup = new ClientSetup(
                CLUSTER,
                0,
                Survey.numbers(roster.voters()),
                ADMIN,
                null,
                network,
                runtime,
                runtime.newLoop("callbacks"),
                Limits.DEFAULTS,
                ClientSetup.Timeouts.DEFAULTS,
                roster.byzantine() ? ReplyRule.MATCHING : ReplyRule.LEADER);
        return new ClientCore(setup, new KnownEpochs(first, VERIFIER, ChangingNodes::limits));
    }

    private static Limits limits(Configuration configuration) {
        Settings settings = configuration.settings();
        return Limits.DEFAULTS.with(Map.of(
                "bundleBytes", (int) settings.bytes("limits.bundle-bytes", "256KiB"),
                "clientFrameBytes", (int) settings.bytes("limits.client-frame-bytes", "1MiB"),
                "sessionLifeSeconds", (int) settings.number("limits.session-life-seconds", 2_592_000, 1, 1 << 30)));
    }

    /** The end of the present epoch, signed by {@code signers}. */
    EpochUpdate update(Configuration next, Collection<Integer> signers) {
        SortedMap<Integer, Long> ready = new TreeMap<>();
        Survey.numbers(next.roster().members()).stream()
                .filter(node -> !node(node).silent)
                .forEach(node -> ready.put(node, 1L));
        Handover handover = new Handover(
                history.context(history.epoch()),
                10 * next.epoch(),
                Hash.ZERO,
                0,
                next.roster(),
                next.digest(),
                ready,
                history.epoch() + 1);
        SortedMap<Integer, Bytes> signatures = new TreeMap<>();
        signers.forEach(node -> signatures.put(node, signer(node).sign(handover.signedBytes())));
        return new EpochUpdate(List.of(new HandoverCertificate(handover, signatures)), next);
    }

    /** Ends the epoch. The nodes refuse the last bundle of each connection, as they do with what is pending. */
    void handOver(UnaryOperator<Configuration> edit) {
        Configuration next = edit.apply(present.next());
        try {
            history =
                    history.extend(update(next, Survey.numbers(present.roster().voters())), VERIFIER);
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
        present = next;
        withholdsReplies = false;
        List<FakeNodes.Wire> refused = new ArrayList<>();
        for (int i = received.size() - 1; i >= 0; i--) {
            Arrived what = received.get(i);
            if (what.frame().kind() == Frame.Kind.BUNDLE
                    && !what.bundle().kind().asks()
                    && !node(what.node()).silent
                    && !refused.contains(what.wire())) {
                refused.add(what.wire());
                say(what, Frame.Kind.REPLIES, replies(what).setError("LEADERSHIP_LOST"), Bytes.EMPTY);
            }
        }
    }

    void run(Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis++) {
            runtime.run(Duration.ofMillis(1));
            network.arrived.addAll(network.rollCalls);
            network.rollCalls.clear();
            while (!network.arrived.isEmpty()) {
                Arrived what = network.next();
                received.add(what);
                try {
                    if (answersAreTooLong && what.frame().kind() == Frame.Kind.QUERY) {
                        what.wire().cut("MALFORMED");
                    } else if (!node(what.node()).silent) {
                        answer(what);
                    }
                } catch (MalformedException e) {
                    throw new AssertionError(e);
                }
            }
        }
    }

    int leader() {
        return present.roster().voters().stream()
                .map(ClusterMember::node)
                .filter(node -> !network.down.contains(node) && !node(node).silent)
                .findFirst()
                .orElse(0);
    }

    void event(int node, Bytes session, long number, String event) {
        ClientWire.Events header = ClientWire.Events.newBuilder()
                .setSession(ByteString.copyFrom(session.toArray()))
                .setFirstNumber(number)
                .setCount(1)
                .setEpoch(epochOf(node))
                .build();
        Bytes payload = new ByteWriter(16).sized(Bytes.utf8(event)).toBytes();
        network.wires(node)
                .forEach(wire -> wire.say(Frame.of(Frame.Kind.EVENTS, 0, Bytes.wrap(header.toByteArray()), payload)));
    }

    private long epochOf(int node) {
        if (node(node).unchanging) {
            return 0;
        }
        return node(node).claims < 0 ? history.epoch() : node(node).claims;
    }

    private boolean serves(int node) {
        return node(node).claims >= 0
                || (present.roster().byzantine() ? present.roster().voter(node).isPresent() : node == leader());
    }

    private void answer(Arrived what) throws MalformedException {
        Node node = node(what.node());
        Bytes header = what.frame().header();
        switch (what.frame().kind()) {
            case STATUS -> {
                ClientWire.StatusReply.Builder status = ClientWire.StatusReply.newBuilder()
                        .setId(Protobuf.decode(ClientWire.StatusRequest.parser(), header)
                                .getId())
                        .setEpoch(epochOf(what.node()))
                        .setLeader(leader())
                        .setChanges(!node.unchanging)
                        .setRelease(node.release)
                        .putAllConditions(node.conditions)
                        .setAppliedIndex(node.applied)
                        .setStateIndex(node.applied)
                        .setStateHash(ByteString.copyFromUtf8(node.state));
                say(what, Frame.Kind.STATUS_REPLY, status, Bytes.EMPTY);
            }
            case QUERY -> {
                if (!node.holdsQueries) {
                    answerQuery(what, serves(what.node()) ? "" : "NOT_LEADER", "read at the leader");
                }
            }
            case ADMIN -> operate(what, Protobuf.decode(ClientWire.AdminRequest.parser(), header));
            default -> execute(what, what.bundle());
        }
    }

    void answerQuery(Arrived what, String error, String answer) throws MalformedException {
        ClientWire.QueryReply.Builder reply = ClientWire.QueryReply.newBuilder()
                .setId(Protobuf.decode(ClientWire.Query.parser(), what.frame().header())
                        .getId())
                .setEpoch(epochOf(what.node()))
                .setLeader(leader())
                .setError(error);
        say(what, Frame.Kind.QUERY_REPLY, reply, Bytes.utf8(answer));
    }

    private void operate(Arrived what, ClientWire.AdminRequest request) throws MalformedException {
        int number = what.node();
        Node node = node(number);
        if (node.unchanging) {
            throw new AssertionError("a node that cannot change closes the connection");
        }
        answersAreTooLong &= request.getOperation() != NodeOperations.EPOCHS;
        ByteReader in = new ByteReader(what.frame().joinedPayload());
        ClientWire.AdminReply.Builder reply =
                ClientWire.AdminReply.newBuilder().setId(request.getId()).setEpoch(epochOf(number));
        Bytes payload =
                switch (request.getOperation()) {
                    case NodeOperations.EPOCHS ->
                        (node.offers == null ? history.after(in.u64()) : node.offers).encode();
                    case NodeOperations.REPORT -> report(number).encode();
                    case NodeOperations.NEW_KEY -> signer(50 + number).publicKey();
                    case NodeOperations.APPROVE -> {
                        approvals.put(
                                ADMIN,
                                Configuration.decode(in.raw(in.remaining())).digest());
                        yield Bytes.EMPTY;
                    }
                    case NodeOperations.APPROVED -> pending.encode();
                    case NodeOperations.WITHDRAW -> Bytes.EMPTY;
                    case NodeOperations.APPROVALS -> new Approvals(approvals).encode();
                    case NodeOperations.CHANGES -> {
                        reply.setError(node.refusal).setMessage("its own reason");
                        yield node.changes.encode();
                    }
                    default -> {
                        reply.setError(node.refusal).setMessage("its own reason");
                        yield Proposal.decode(in)
                                .sign(signer(node.claims < 0 ? number : 99), CLUSTER, number, 1)
                                .encode(new ByteWriter(128))
                                .toBytes();
                    }
                };
        say(what, Frame.Kind.ADMIN_REPLY, reply, payload);
    }

    private NodeReport report(int number) {
        Node node = node(number);
        SortedMap<Integer, NodeReport.Progress> groups = new TreeMap<>();
        present.groups()
                .forEach(group ->
                        groups.put(group.id(), new NodeReport.Progress(present.epoch(), settles, node.applied, "")));
        Abilities code = new Abilities(node.revision, new TreeMap<>(Map.of("counter", node.versions)), new TreeMap<>());
        return new NodeReport(
                number,
                node.files.apply(present),
                0,
                code,
                groups,
                new MemoryReport(MemoryReport.UNCHECKED, 0, new TreeMap<>()),
                node.objections,
                0);
    }

    private void execute(Arrived what, Bundle bundle) throws MalformedException {
        ClientWire.Replies.Builder reply = replies(what);
        ByteWriter payload = new ByteWriter(64);
        boolean correct = node(what.node()).claims < 0;
        if (!serves(what.node())) {
            reply.setError("NOT_LEADER").setLeader(leader()).setNothingHappened(true);
        } else if (bundle.isChange()) {
            if (losesChanges || !correct) {
                return;
            }
            decide((Change.Decision) Change.decode(new ByteReader(bundle.payload())), reply);
        } else if (bundle.kind() == Bundle.Kind.OPEN && node(what.node()).grants != 0) {
            payload.u64(node(what.node()).grants);
        } else if (bundle.kind() == Bundle.Kind.QUERY) {
            payload.raw(Bytes.utf8(correct ? "read in the log" : "false"));
        } else if (bundle.kind() == Bundle.Kind.COMMANDS) {
            long number = bundle.firstNumber();
            for (String command : what.commands()) {
                if (correct && numbers.add(bundle.session().toHex() + number++)) {
                    executed.add(command);
                }
                payload.u8(0).sized(Bytes.utf8(correct ? command + "!" : "false"));
            }
            if (withholdsReplies && correct) {
                return;
            }
        }
        say(what, Frame.Kind.REPLIES, reply, payload.toBytes());
    }

    private void decide(Change.Decision decision, ClientWire.Replies.Builder reply) {
        if (!decision.ready().stream().allMatch(ready -> decision.proposal()
                .signedIn(ready, CLUSTER, history.roster(decision.next().epoch() - 1), VERIFIER))) {
            throw new AssertionError("a change with a false statement");
        }
        if (decision.next().epoch() == present.epoch() + 1) {
            handOver(unused -> decision.next());
        } else if (!decision.next().equals(present)) {
            reply.setError("WRONG_CONFIGURATION");
        }
    }

    private ClientWire.Replies.Builder replies(Arrived what) {
        Bundle bundle = what.bundle();
        return ClientWire.Replies.newBuilder()
                .setSession(ByteString.copyFrom(bundle.session().toArray()))
                .setFirstNumber(bundle.firstNumber())
                .setCount(bundle.count())
                .setKind(List.of(Bundle.Kind.values()).indexOf(bundle.kind()))
                .setEpoch(epochOf(what.node()));
    }

    private static void say(Arrived what, Frame.Kind kind, MessageLite.Builder header, Bytes payload) {
        what.wire().say(Frame.of(kind, 0, Bytes.wrap(header.build().toByteArray()), payload));
    }
}
