package io.concordat.simulation;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.engine.HostSetup;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** One way in which a replica does not follow its protocol. The seed decides which replica has which behaviour. */
public interface ByzantineBehaviour {
    /** The name in reports. */
    String name();

    /** Whether the replica must be killed and restarted again and again to show this behaviour. */
    default boolean needsRestarts() {
        return false;
    }

    /** The behaviour of one node in one seed, over all its incarnations. It may store what it did before. */
    default ByzantineBehaviour begin(Scope scope) {
        return this;
    }

    /** The paths of the fields that it changes at random. Each begins with the name of a message. */
    default SortedSet<String> fields() {
        return Collections.emptySortedSet();
    }

    /** How often it changed each field of a message, by the state of the sender. */
    default SortedMap<String, SortedMap<String, Long>> changedFields() {
        return Collections.emptySortedMap();
    }

    /**
     * What the node runs instead of {@code correct}, in each of its incarnations.
     *
     * @param deviated to be called for each deviation from the protocol
     */
    HostSetup apply(HostSetup correct, Runnable deviated, ColludingClient client);

    /**
     * An enrolled client that helps Byzantine replicas.
     *
     * @param commands commands that the state machine can read, another one each time
     */
    record ColludingClient(Signer key, Supplier<Bytes> commands) {}

    /**
     * The part of a run that concerns a general adversary.
     *
     * @param messages whether it may attack the message with this name
     * @param trace receives a description of each attack
     */
    record Scope(long seed, Predicate<String> messages, Consumer<Supplier<String>> trace) {
        /** All messages, without a trace. */
        public static Scope of(long seed) {
            return new Scope(seed, name -> true, line -> {});
        }
    }
}
