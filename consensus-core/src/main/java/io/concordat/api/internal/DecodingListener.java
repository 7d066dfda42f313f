package io.concordat.api.internal;

import io.concordat.api.Changes;
import io.concordat.api.Codec;
import io.concordat.api.TypedChanges;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.ArrayList;
import java.util.List;

/** Decodes changes for a typed listener. */
public final class DecodingListener<Q, R> implements Changes.Listener {

    private final Codec.Pair<Q, R> codec;
    private final TypedChanges.Listener<Q, R> listener;
    private long changedWithoutCommand;

    public DecodingListener(Codec.Pair<Q, R> codec, TypedChanges.Listener<Q, R> listener) {
        this.codec = codec;
        this.listener = listener;
    }

    @Override
    public void gap(long index) {
        listener.gap(index);
    }

    @Override
    public void changedWithoutCommand(long index) {
        changedWithoutCommand = index;
        listener.changedWithoutCommand(index);
    }

    @Override
    public void applied(Changes batch) {
        List<TypedChanges.Change<Q, R>> decoded = new ArrayList<>();
        for (Changes.Change change : batch.changes()) {
            // A command that the machine could not read has changed nothing.
            if (change.reply().length() != 1 || change.reply().get(0) != TypedReplies.MALFORMED) {
                decoded.add(decode(change, batch.index()));
            }
        }
        if (!decoded.isEmpty() || changedWithoutCommand == batch.index()) {
            listener.applied(new TypedChanges<>(batch.index(), batch.clusterNanos(), decoded));
        }
    }

    /** Skipping a change would silently spoil the listener's copy, so one that cannot be read ends the subscription. */
    @SuppressWarnings("NullAway") // Null only where the user's machine has returned null as an R.
    private TypedChanges.Change<Q, R> decode(Changes.Change change, long index) {
        try {
            Bytes reply = change.reply();
            if (reply.isEmpty() || reply.get(0) != TypedReplies.REPLY) {
                throw new MalformedException("the group does not host a typed state machine");
            }
            Q command = command(change);
            CheckedCodec<R> replies = new CheckedCodec<>(RepliesByRequest.of(codec.replies(), command), "replies");
            return new TypedChanges.Change<>(command, replies.decode(reply.slice(1, reply.length() - 1)));
        } catch (MalformedException | RuntimeException | AssertionError e) {
            throw new UnusableChanges(new IllegalStateException(
                    "the listener's codec cannot read a change of batch " + index + ": " + e.getMessage()
                            + ". If a newer version of the machine has made the change, update this program and listen"
                            + " again after the last index that it has processed",
                    e));
        }
    }

    /** The group has accepted it, perhaps under the rules of an old revision. Each is more lenient than the next. */
    @SuppressWarnings("NullAway") // Null only where the user's codec allows it.
    private Q command(Changes.Change change) throws MalformedException {
        OldRevisionCall.Work<Q, MalformedException> decoding =
                () -> new CheckedCodec<>(codec.requests(), "requests").decode(change.command());
        try {
            return new OldRevisionCall(OldRevisionCall.LAST_REVISION, what -> {}).run(decoding);
        } catch (MalformedException e) {
            return new OldRevisionCall(OldRevisionCall.LAST_REVISION - 1, what -> {}).run(decoding);
        }
    }
}
