package io.concordat.api.internal.relay;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Group;
import io.concordat.api.Query;
import io.concordat.api.TypedGroup;
import io.concordat.api.internal.OutboxName;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The machine's own requests, by which a relay works in a cluster that has not reached engine revision 11. Its members
 * may run release 0.15, which knows no other way. Null where the program has named none.
 */
public record SentCommands<M>(
        @Nullable BiFunction<Group, Long, CompletableFuture<?>> sent,
        @Nullable Function<Group, CompletableFuture<SortedMap<Long, M>>> unsent) {
    public static <Q, M> SentCommands<M> ofLeader(Codec.Pair<Q, ?> codec, LongFunction<Q> sent) {
        Objects.requireNonNull(codec, "codec");
        Objects.requireNonNull(sent, "sent");
        return new SentCommands<>((group, through) -> new TypedGroup<>(group, codec).submit(sent.apply(through)), null);
    }

    public static <M> SentCommands<M> ofParty(
            Codec.Pair<?, Object> codec,
            Query.Returning<SortedMap<Long, M>> unsent,
            LongFunction<Command.Returning<Boolean>> sent) {
        Objects.requireNonNull(codec, "codec");
        Objects.requireNonNull(unsent, "unsent");
        Objects.requireNonNull(sent, "sent");
        return new SentCommands<>(
                (group, through) -> new TypedGroup<>(group, codec)
                        .call(sent.apply(through))
                        .thenAccept(accepted -> {
                            if (!Boolean.TRUE.equals(accepted)) {
                                throw new IllegalStateException("the machine declines " + sent.apply(through)
                                        + ", because the relay's key belongs to another party or to none: use a key"
                                        + " of that party");
                            }
                        }),
                group -> new TypedGroup<>(group, codec).call(unsent));
    }

    static String lacking(OutboxName name) {
        return "the messages of " + name + " wait, because the cluster runs an engine revision before 11. Run"
                + " `concordat upgrade`, or call untilRevision11 on the relay: see docs/operate/upgrade.md";
    }

    CompletableFuture<?> acknowledge(Group group, long through) {
        return Objects.requireNonNull(sent).apply(group, through);
    }
}
