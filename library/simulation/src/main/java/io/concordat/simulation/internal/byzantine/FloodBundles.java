package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.simulation.ByzantineBehaviour.ColludingClient;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The validly signed bundles with which an enrolled client floods one group. No two are equal. */
public final class FloodBundles {
    private static final long TIME_TO_LIVE_NANOS = 5_000_000_000L;

    private final ColludingClient client;
    private final GroupContext context;
    private final Bytes nonce;
    private long nextNumber = 1;
    private long invented;

    /** @param nonce the nonce of the session for {@link #commands} */
    public FloodBundles(ColludingClient client, GroupContext context, Bytes nonce) {
        this.client = client;
        this.context = context;
        this.nonce = nonce;
    }

    /** Null if no client colludes with the replica. */
    static @Nullable FloodBundles of(ByzantineReplica replica) {
        ColludingClient client = replica.context.client();
        return client == null
                ? null
                : new FloodBundles(
                        client, replica.start.context(), Bundle.nonce(replica.executed(), replica.anyNumber()));
    }

    public Bundle open() {
        return Bundle.open(session(nonce), nonce, TIME_TO_LIVE_NANOS, client.key()::sign);
    }

    /** The next commands of the session. */
    public Bundle commands(int count) {
        List<Bytes> commands = Collections.nCopies(count, client.commands().get());
        nextNumber += count;
        return Bundle.commands(session(nonce), nextNumber - count, commands, 0, 0, client.key()::sign);
    }

    /** A command of a session that does not exist, so it is never executed. */
    public Bundle ofInventedSession(int bytes) {
        Bundle.Identity session = session(Bundle.nonce(++invented, nonce.u64(Long.BYTES)));
        return Bundle.commands(session, 1, List.of(Bytes.wrap(new byte[bytes])), 0, 0, client.key()::sign);
    }

    private Bundle.Identity session(Bytes ofNonce) {
        Bytes key = client.key().publicKey();
        return new Bundle.Identity(context.cluster(), context.group(), Bundle.sessionId(key, ofNonce), key);
    }
}
