package io.concordat.simulation.internal.byzantine;

import io.concordat.engine.HostSetup;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Message.Relevance;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.simulation.ByzantineBehaviour;
import io.concordat.simulation.ByzantineBehaviour.ColludingClient;
import io.concordat.simulation.ByzantineBehaviour.Scope;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import io.concordat.simulation.internal.byzantine.TamperingTransport.Changes;
import io.concordat.simulation.internal.protocol.ForwardingProtocol;
import io.concordat.transport.Transport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Makes a correct node Byzantine: it changes its protocol and its transport, and nothing else. */
public final class ByzantineHosts {
    private static final int FLOOD_PER_SECOND = 500;

    private ByzantineHosts() {}

    /**
     * {@code setup} with these behaviours, the first nearest to the correct replica.
     *
     * @param listener receives every deviation from the protocol, on any thread
     */
    public static HostSetup host(
            HostSetup setup, List<ByzantineKind> kinds, Consumer<ByzantineKind> listener, ByzantineContext context) {
        List<ByzantineKind> chosen = List.copyOf(kinds);
        Transport transport = setup.transport();
        for (ByzantineKind kind : chosen) {
            Changes changes = kind.newBehaviour().changes(setup, context, () -> listener.accept(kind));
            transport = changes == null ? transport : new TamperingTransport(transport, changes.once(context.begun()));
        }
        ProtocolFactory protocol = new ProtocolFactory.Forwarding(setup.protocol()) {
            @Override
            public Protocol start(ProtocolStart start) {
                return new ByzantineProtocol(start, setup.protocol(), chosen, listener, context);
            }
        };
        return new HostSetup(
                setup.self(),
                setup.cluster(),
                setup.genesis(),
                setup.signing(),
                setup.epoch(),
                setup.limits(),
                protocol,
                setup.groups(),
                setup.disk(),
                transport,
                setup.runtime(),
                setup.signer(),
                setup.verifier(),
                setup.facts());
    }

    /**
     * Behaviours for simulations: {@code all}, or names with commas between them; {@code A+B} is one replica with both.
     */
    public static List<ByzantineBehaviour> parse(String text) {
        return text.equals("all")
                ? Arrays.stream(ByzantineKind.values())
                        .map(ByzantineHosts::behaviour)
                        .toList()
                : Arrays.stream(text.split(",", -1))
                        .map(names ->
                                behaviour(ByzantineKind.parse(names.strip().replace('+', ','))
                                        .toArray(ByzantineKind[]::new)))
                        .toList();
    }

    /** A simulated replica that behaves in all these ways. */
    public static ByzantineBehaviour behaviour(ByzantineKind... kinds) {
        return behaviour(List.of(kinds), FLOOD_PER_SECOND, () -> true);
    }

    /** As above, with the values of a {@link ByzantineContext}. */
    public static ByzantineBehaviour behaviour(
            List<ByzantineKind> kinds, int messagesPerSecond, BooleanSupplier begun) {
        return new Simulated(kinds, new FieldAttacks(Scope.of(0)), messagesPerSecond, begun);
    }

    private record Simulated(
            List<ByzantineKind> kinds, FieldAttacks attacks, int messagesPerSecond, BooleanSupplier begun)
            implements ByzantineBehaviour {
        @Override
        public ByzantineBehaviour begin(Scope scope) {
            return new Simulated(kinds, new FieldAttacks(scope), messagesPerSecond, begun);
        }

        @Override
        public SortedMap<String, SortedMap<String, Long>> changedFields() {
            return attacks.counts();
        }

        @Override
        public SortedSet<String> fields() {
            return kinds.contains(ByzantineKind.ANY_FIELD) ? AnyFieldAdversary.fields() : Collections.emptySortedSet();
        }

        @Override
        public String name() {
            return kinds.stream().map(ByzantineKind::word).collect(Collectors.joining("+"));
        }

        @Override
        public boolean needsRestarts() {
            return kinds.contains(ByzantineKind.STATE_LOSS);
        }

        @Override
        public HostSetup apply(HostSetup correct, Runnable deviated, ColludingClient client) {
            return host(
                    correct,
                    kinds,
                    kind -> deviated.run(),
                    new ByzantineContext(messagesPerSecond, client, attacks, begun));
        }
    }

    /** A correct replica whose events and messages pass through behaviours, one after another. */
    private static final class ByzantineProtocol extends ForwardingProtocol {
        private final Protocol correct;
        private final BooleanSupplier begun;
        private final List<Active> active = new ArrayList<>();
        private final Effects effects = new Effects();
        private final List<Effect.Send> sent = new ArrayList<>();

        private record Active(Behaviour behaviour, ByzantineReplica replica) {}

        ByzantineProtocol(
                ProtocolStart start,
                ProtocolFactory factory,
                List<ByzantineKind> kinds,
                Consumer<ByzantineKind> listener,
                ByzantineContext context) {
            for (int i = 0; i < kinds.size(); i++) {
                ByzantineKind kind = kinds.get(i);
                int after = i + 1;
                ByzantineReplica replica = new ByzantineReplica(
                        start, context, () -> listener.accept(kind), send -> send(after, send), this::status);
                active.add(new Active(kind.newBehaviour(), replica));
            }
            ProtocolStart changed = start;
            for (Active one : active) {
                changed = one.behaviour.start(changed, one.replica);
            }
            this.correct = factory.start(changed);
            this.begun = context.begun();
        }

        @Override
        public void step(long now, Event event, Effects out) {
            if (!begun.getAsBoolean() || event instanceof Event.WallClock) {
                correct.step(now, event, out);
                return;
            }
            Event changed = event;
            for (Active one : active) {
                one.replica.at(now);
                changed = changed == null ? null : one.behaviour.receive(changed, one.replica);
            }
            effects.clear();
            if (changed != null) {
                correct.step(clock(now), changed, effects);
            }
            for (Effect effect : effects.list()) {
                if (effect instanceof Effect.Send send) {
                    send(0, send);
                } else {
                    flush(out);
                    out.add(effect);
                }
            }
            if (event instanceof Event.Tick) {
                active.forEach(one -> one.behaviour.tick(one.replica));
            }
            flush(out);
        }

        private long clock(long now) {
            long shown = now;
            for (Active one : active) {
                shown = one.behaviour.clock(shown, one.replica);
            }
            return shown;
        }

        private void send(int from, Effect.Send send) {
            if (from == active.size()) {
                sent.add(send);
            } else {
                active.get(from).behaviour.send(send, active.get(from).replica);
            }
        }

        private void flush(Effects out) {
            sent.forEach(out::add);
            sent.clear();
        }

        @Override
        protected Protocol delegate() {
            return correct;
        }

        /** Attacks have timers of their own, so the replica is never idle and never sleeps. */
        @Override
        public long idleNanos() {
            return 0;
        }

        /** Attacks keep their pace on a busy node. */
        @Override
        public long longestTickNanos() {
            return 0;
        }

        /** Attacks also use the messages that a correct replica no longer needs. */
        @Override
        public Relevance relevance() {
            return Relevance.OF_EVERYTHING;
        }

        /** A faulty replica does not give up leading of its own accord. */
        @Override
        public void avoidLeading(boolean avoids) {}

        /** The correct replicas must replace a leader without the help of a faulty one. */
        @Override
        public boolean dismissLeader(long term) {
            return false;
        }

        @Override
        public long proposableTime(long now) {
            return correct.proposableTime(begun.getAsBoolean() ? clock(now) : now);
        }
    }
}
