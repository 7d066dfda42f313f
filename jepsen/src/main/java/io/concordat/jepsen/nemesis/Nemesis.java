package io.concordat.jepsen.nemesis;

import io.concordat.jepsen.nemesis.FaultTools.Tool;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * One kind of fault.
 *
 * @param name as {@code --nemesis} takes it
 * @param targets what can be chosen, the most usual first; empty when there is no choice
 * @param protocols those whose clusters it can strike
 * @param needs tools that must be in place before the cluster starts
 */
public record Nemesis(
        String name,
        String description,
        List<String> targets,
        List<String> protocols,
        List<Tool> needs,
        Injection injection) {
    /** For both protocols, without targets and tools. */
    static Nemesis of(String name, String description, Injection injection) {
        return new Nemesis(name, description, List.of(), List.of("raft", "pbft"), List.of(), injection);
    }

    Nemesis withTargets(String... choices) {
        return new Nemesis(name, description, List.of(choices), protocols, needs, injection);
    }

    Nemesis onlyFor(String protocol) {
        return new Nemesis(name, description, targets, List.of(protocol), needs, injection);
    }

    Nemesis with(Tool tool) {
        return new Nemesis(name, description, targets, protocols, List.of(tool), injection);
    }

    /** Why it does not work on this machine; empty when it does. */
    public Optional<String> missing(HostCapabilities machine) {
        return needs.stream()
                .map(tool -> tool.missing(machine))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** How a fault begins. Called by the scheduler's thread only. */
    public interface Injection {
        /**
         * @param target one of {@link #targets}, or empty when there are none
         * @return empty when no target is free
         */
        Optional<Fault> inject(NemesisContext context, String target) throws IOException, InterruptedException;
    }

    /**
     * A fault that has begun.
     *
     * @param target what it has struck, as text
     * @param healing ends it; called once
     * @param signs how often it showed elsewhere than in the clients' results, such as in the logs of other nodes;
     *     asked after the healing
     */
    public record Fault(String target, Healing healing, IntSupplier signs) {
        private static final Healing NOTHING = () -> {};

        Fault(String target, Healing healing) {
            this(target, healing, () -> 0);
        }

        /** One that is over at once. */
        static Fault momentary(String target) {
            return momentary(target, 0);
        }

        static Fault momentary(String target, int signs) {
            return new Fault(target, NOTHING, () -> signs);
        }

        boolean momentary() {
            return healing == NOTHING;
        }
    }

    /** Ends a fault. Throws when the cluster does not recover: the run reports it. */
    public interface Healing {
        void heal() throws IOException, InterruptedException;
    }
}
