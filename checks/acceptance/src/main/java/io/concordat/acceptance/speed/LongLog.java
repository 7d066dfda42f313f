package io.concordat.acceptance.speed;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Writes a group of one whose log keeps all its commands. Each command opens an account. */
public final class LongLog extends TypedStateMachine<LongLog.Add, Long> {
    private static final Codec.Pair<Add, Long> CODEC = RecordCodec.pair(Add.class, Long.class);
    private static final int OUTSTANDING = 500;

    @SuppressWarnings("NullAway.Init") // open comes before every other call
    private StateMap<Long> balances;

    public record Add(String account, long amount) {}

    private LongLog() {
        super(CODEC);
    }

    @Override
    public void open(KeyedState state) {
        balances = new StateMap<>(state, "balances", CODEC.replies());
    }

    @Override
    protected Long execute(Add add, Command context) {
        balances.put(add.account(), add.amount());
        return add.amount();
    }

    @Override
    protected Long answer(Add add, Query context) {
        return balances.getOrDefault(add.account(), 0L);
    }

    /** The arguments are the directory, the number of commands, and optionally the log store. */
    public static void main(String[] args) throws Exception {
        NodeBuilder builder = Concordat.node(Path.of(args[0]))
                .raft("a=127.0.0.1:7400")
                .host("ledger", LongLog::new)
                .set("client.timeout", "120s")
                .set("snapshot.every-commands", "100000000")
                .set("snapshot.every-bytes", "4GiB")
                .set("limits.state-bytes", "256MiB")
                .set("limits.state-bytes-per-client", "256MiB");
        int commands = Integer.parseInt(args[1]);
        try (Node node = (args.length > 2 ? builder.set("log.store", args[2]) : builder).start()) {
            TypedGroup<Add, Long> ledger = node.group("ledger", CODEC);
            for (int done = 0; done < commands; done += OUTSTANDING) {
                CompletableFuture.allOf(IntStream.range(done, Math.min(commands, done + OUTSTANDING))
                                .mapToObj(i -> ledger.submit(new Add("account-" + i, i)))
                                .toArray(CompletableFuture<?>[]::new))
                        .get();
            }
        }
    }
}
