package io.concordat.simulation.internal.twins;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.batch.internal.BatchDate;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Membership;
import io.concordat.config.Membership.Member;
import io.concordat.config.Settings;
import io.concordat.protocol.Dates;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.Message;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.ProtocolStart.ConfigurationAt;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.protocol.internal.GroupAccounts;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.runtime.internal.Invariant;
import io.concordat.simulation.Signatures;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Runs scenarios. They share nothing: any number may run on any threads at the same time. Thread-safe. */
public final class Twins {
    private final ProtocolFactory factory;
    private final AtomicLong scenarios = new AtomicLong();
    private final AtomicLong contradictions = new AtomicLong();

    public Twins(ProtocolFactory factory) {
        this.factory = factory;
    }

    /** How many have run. */
    public long scenarios() {
        return scenarios.get();
    }

    /** How often a member has kept evidence against a twin. Zero means that twins never contradicted each other. */
    public long contradictions() {
        return contradictions.get();
    }

    /** Returns the violation, or null. */
    public @Nullable String run(Scenario scenario) {
        TwinsCluster cluster = new TwinsCluster(scenario, factory);
        String violation = cluster.run();
        scenarios.incrementAndGet();
        contradictions.addAndGet(cluster.contradictions);
        return violation;
    }

    /**
     * All copies of one scenario. In each round a request arrives, messages in flight are delivered twice within one
     * side of the network (so that a slot can be prepared in one round and committed in the next), and timeouts expire.
     * Messages to the other side are lost. Then the network is whole again, and the members must agree on everything.
     */
    private static final class TwinsCluster {
        private static final GroupContext CONTEXT = new GroupContext(Bytes.wrap(new byte[16]), 0, 0);
        private static final long MILLI = 1_000_000;
        private static final long ROUND_NANOS = 2_200 * MILLI;
        private static final long CALM_TICK = 200 * MILLI;
        private static final int HOPS = 2;
        private static final int CALM_TICKS = 600;

        private final Scenario scenario;
        private final List<Copy> copies = new ArrayList<>();
        private final TreeMap<Long, Hash> agreed = new TreeMap<>();
        private Deque<InFlight> inFlight = new ArrayDeque<>();
        private long now = 1;
        private long requests;
        private long contradictions;
        private @Nullable String violation;

        private record InFlight(Copy from, Copy to, Message message) {}

        TwinsCluster(Scenario scenario, ProtocolFactory factory) {
            this.scenario = scenario;
            List<Member> members = new ArrayList<>();
            for (int node = 1; node <= scenario.nodes(); node++) {
                members.add(new Member(node, Signatures.HASHES.keyOf(node)));
            }
            Membership membership = new Membership(0, members, List.of());
            LogEntry genesis = LogChain.genesis(CONTEXT, membership);
            for (int number = 0; number < scenario.copies(); number++) {
                int member = scenario.member(number);
                copies.add(new Copy(number, member, factory.start(start(member, membership, genesis)), genesis));
            }
        }

        private static ProtocolStart start(int member, Membership membership, LogEntry genesis) {
            return new ProtocolStart(
                    member,
                    CONTEXT,
                    HardState.INITIAL,
                    new Recovery.Intact(),
                    LogTail.EMPTY,
                    null,
                    new LogTail(genesis.term(), genesis.index(), genesis.hash()),
                    List.of(),
                    List.of(new ConfigurationAt(1, membership)),
                    0,
                    1,
                    1,
                    Settings.NONE,
                    SimulationPlan.LIMITS_OF_INIT,
                    new SeededRandom(member),
                    Signatures.HASHES.signer(member),
                    List.of(),
                    EpochStart.PLAIN.terms(membership, CONTEXT.group(), 1),
                    0,
                    GroupAccounts.alone(SimulationPlan.LIMITS_OF_INIT));
        }

        @Nullable
        String run() {
            stepAll(new Event.WallClock(Dates.exactly(BatchDate.NONE)));
            stepAll(new Event.Tick());
            for (int side : scenario.sides()) {
                request();
                for (int hop = 0; hop < HOPS; hop++) {
                    deliver(side);
                }
                now += ROUND_NANOS;
                stepAll(new Event.Tick());
            }
            agree();
            return violation;
        }

        /** All copies receive the request. Two copies of a primary propose it with different times. */
        private void request() {
            Bytes name = new ByteWriter(16).u64(0).u64(++requests).toBytes();
            Bundle bundle = Bundle.keepAlive(
                    new Bundle.Identity(CONTEXT.cluster(), 0, name, Hash.ZERO.bytes()), 1, 0, 0, text -> Bytes.EMPTY);
            for (Copy copy : copies) {
                copy.step(
                        copy.leads()
                                ? new Event.Proposed(requests, copy.number, List.of(bundle))
                                : new Event.BundlePending(bundle));
            }
        }

        private void stepAll(Event event) {
            copies.forEach(copy -> copy.step(event));
        }

        /** Delivers the messages between copies on the same side and loses the others. */
        private void deliver(int side) {
            Deque<InFlight> arriving = inFlight;
            inFlight = new ArrayDeque<>();
            for (InFlight one : arriving) {
                boolean together = (side >> one.from.number & 1) == (side >> one.to.number & 1);
                if (together && violation == null) {
                    one.to.step(new Event.Received(one.from.member, one.message));
                }
            }
        }

        private void agree() {
            for (int tick = 0; tick < CALM_TICKS && violation == null; tick++) {
                now += CALM_TICK;
                stepAll(new Event.Tick());
                while (!inFlight.isEmpty() && violation == null) {
                    deliver(0);
                }
                if (tick % 5 == 0 && done()) {
                    return;
                }
                if (tick % 10 == 0) {
                    proposeAgain();
                }
            }
            violated("no agreement after " + CALM_TICKS * CALM_TICK / 1_000 / MILLI + " s without faults");
        }

        /** The host of a new primary proposes what its clients wait for. */
        private void proposeAgain() {
            for (Copy copy : copies) {
                if (copy.protocol.proposable() && copy.leads()) {
                    copy.step(new Event.Proposed(++requests, copy.number, List.of()));
                }
            }
        }

        /** Whether all members without a twin have executed the same number of slots, and more than the first. */
        private boolean done() {
            long[] executed = copies.stream()
                    .filter(copy -> !scenario.twinned(copy.member))
                    .mapToLong(copy -> copy.log.lastKey())
                    .distinct()
                    .toArray();
            return executed.length == 1 && executed[0] > 1;
        }

        private void violated(String what) {
            if (violation == null) {
                violation = what;
            }
        }

        /** One copy of a replica. Its disk syncs at once. */
        private final class Copy {
            private final int number;
            private final int member;
            private final Protocol protocol;
            private final Effects effects = new Effects();
            private final List<Event> due = new ArrayList<>();
            private final TreeMap<Long, LogEntry> log = new TreeMap<>();
            private final TreeMap<Long, Bytes> bodies = new TreeMap<>();
            private final TreeMap<Long, RecordOp.Put> certificates = new TreeMap<>();
            private boolean busy;
            private boolean stopped;

            Copy(int number, int member, Protocol protocol, LogEntry genesis) {
                this.number = number;
                this.member = member;
                this.protocol = protocol;
                log.put(genesis.index(), genesis);
            }

            private boolean leads() {
                return protocol.status().role().leads();
            }

            /** Handles an event, and the events that follow from it in this copy. */
            private void step(Event event) {
                if (stopped) {
                    return;
                }
                due.add(event);
                if (busy) {
                    return;
                }
                busy = true;
                for (int i = 0; i < due.size() && !stopped; i++) {
                    effects.clear();
                    try {
                        protocol.step(now, due.get(i), effects);
                    } catch (Invariant.Violation e) {
                        // A copy may find contradicting messages of its twin. This never happens to other members.
                        stop(e.toString());
                    }
                    List.copyOf(effects.list()).forEach(this::run);
                }
                due.clear();
                busy = false;
            }

            private void stop(String reason) {
                stopped = true;
                effects.clear();
                if (!scenario.twinned(member)) {
                    violated("member " + member + " stops: " + reason);
                }
            }

            private void run(Effect effect) {
                if (effect instanceof Effect.Forwarded forward) {
                    due.add(new Event.Proposed(++requests, number, List.of(forward.bundle())));
                } else if (effect instanceof Effect.Send send) {
                    copies.stream()
                            .filter(to -> to.member == send.to())
                            .forEach(to -> inFlight.addLast(new InFlight(this, to, send.message())));
                } else if (effect instanceof Effect.Write write) {
                    write.write().ops().forEach(this::store);
                    due.add(new Event.WriteDone(write.write().ioSeq()));
                } else if (effect instanceof Effect.Apply apply) {
                    List<LogEntry> entries = apply.entries();
                    entries.forEach(this::executed);
                    due.add(new Event.Applied(entries.get(entries.size() - 1).index()));
                } else if (effect instanceof Effect.ReadRoot root) {
                    LogEntry entry = log.get(root.index());
                    Hash hash = entry == null ? Hash.ZERO : entry.hash();
                    due.add(new Event.RootRead(root.index(), Hash.of(hash.bytes()), 1, true));
                } else if (effect instanceof Effect.ReadLog read) {
                    due.add(new Event.LogRead(
                            read.token(),
                            List.copyOf(log.subMap(read.from(), read.to() + 1).values())));
                } else if (effect instanceof Effect.ReadRecords read) {
                    due.add(new Event.RecordsRead(
                            read.token(),
                            List.copyOf(certificates
                                    .subMap(read.from(), read.to() + 1)
                                    .values())));
                } else if (effect instanceof Effect.ReportByzantine evidence) {
                    keepsEvidence(evidence);
                } else if (effect instanceof Effect.Fatal fatal) {
                    stop(fatal.reason());
                }
            }

            private void executed(LogEntry entry) {
                if (scenario.twinned(member)) {
                    return;
                }
                Hash known = agreed.putIfAbsent(entry.index(), entry.hash());
                if (known != null && !known.equals(entry.hash())) {
                    violated("slot " + entry.index() + " is " + known + ", and member " + member + " executes "
                            + entry.hash());
                }
            }

            private void keepsEvidence(Effect.ReportByzantine evidence) {
                if (scenario.twinned(evidence.member())) {
                    contradictions++;
                } else if (!scenario.twinned(member)) {
                    violated("member " + member + " keeps evidence against correct member " + evidence.member() + ": "
                            + evidence.reason());
                }
            }

            private void store(RecordOp op) {
                if (!(op instanceof RecordOp.Put put)) {
                    return;
                }
                long index = put.key().index();
                if (put.key().kind() == RecordKind.BATCH) {
                    Bytes batch = put.payload().isEmpty()
                            ? Objects.requireNonNull(bodies.get(index), "an entry without its body")
                            : put.payload();
                    log.put(index, entry(put, batch));
                } else if (put.key().kind() == RecordKind.BODY) {
                    bodies.put(index, put.payload());
                } else if (put.key().kind() == RecordKind.CERTIFICATE) {
                    certificates.put(index, put);
                }
            }

            private static LogEntry entry(RecordOp.Put put, Bytes batch) {
                try {
                    return new LogEntry(put.term(), put.hash(), Batch.decode(batch, SimulationPlan.LIMITS_OF_INIT));
                } catch (MalformedException e) {
                    throw new IllegalStateException("a record that this member has written", e);
                }
            }
        }
    }
}
