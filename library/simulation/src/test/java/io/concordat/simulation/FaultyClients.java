package io.concordat.simulation;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.simulation.internal.clients.SimulatedClient.ClientBehaviour;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Clients that report wrong operations or wrong answers. */
final class FaultyClients {
    private FaultyClients() {}

    /** Retries a command under a new number, as a client without sessions does. */
    static final class RetriesAnew implements ClientBehaviour {
        @Override
        public CompletableFuture<Outcome> submit(ClientSession session, Bytes command, Duration timeout, long nanos) {
            CompletableFuture<Outcome> first = session.submit(command, timeout);
            if (nanos % 10 == 0) {
                session.submit(command, timeout);
            }
            return first;
        }
    }

    /** Reports an unknown outcome as a failure. */
    static final class UnknownIsFailed implements ClientBehaviour {
        @Override
        public CompletableFuture<Outcome> submit(ClientSession session, Bytes command, Duration timeout, long nanos) {
            return session.submit(command, timeout)
                    .thenApply(outcome -> outcome instanceof Outcome.Unknown unknown
                            ? new Outcome.Refused("TIMEOUT", unknown.message())
                            : outcome);
        }
    }

    /** Reports a command as done before it is sent, with the answer to an earlier one. */
    static final class DoneBeforeItIs implements ClientBehaviour {
        private volatile Outcome last = new Outcome.Unknown("nothing yet");

        @Override
        public CompletableFuture<Outcome> submit(ClientSession session, Bytes command, Duration timeout, long nanos) {
            if (nanos % 10 == 0) {
                return CompletableFuture.completedFuture(last);
            }
            return session.submit(command, timeout).whenComplete((outcome, failure) -> last = outcome);
        }
    }

    /** Answers from its own cache. */
    static final class Caches implements ClientBehaviour {
        private static final long FRESH = 500_000_000;
        private final Map<Bytes, Cached> cached = new HashMap<>();

        private record Cached(Outcome outcome, long nanos) {}

        @Override
        public CompletableFuture<Outcome> query(
                ClientCore client, Bytes query, int node, Duration timeout, long nanos) {
            Cached known = cached.get(query);
            if (known != null && nanos - known.nanos() < FRESH) {
                return CompletableFuture.completedFuture(known.outcome());
            }
            return client.query(query, node, timeout)
                    .whenComplete((outcome, failure) -> cached.put(query, new Cached(outcome, nanos)));
        }
    }
}
