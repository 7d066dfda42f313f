package io.concordat.remote;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.group.Proofs;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.Receipt;
import io.concordat.remote.internal.EpochProofs;
import io.concordat.remote.internal.connection.ClientResources;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes commands of one PBFT group with receipts, which prove command and result to everyone who has {@code
 * cluster.toml}. Each command costs a session of its own. Thread-safe; nothing here blocks.
 *
 * <pre>{@code
 * Receipts.Proved<CounterResult> proved =
 *         client.receipts("main").call(group -> CounterClient.of(group).add("hits", 1)).join();
 * }</pre>
 */
public final class Receipts {
    private final ClientGroup group;
    private final Duration timeout;

    private final ClientResources resources;

    Receipts(ClientResources resources, ClientGroup group, Duration timeout) {
        this.resources = resources;
        this.group = group;
        this.timeout = timeout;

        if (whyNone() != null) {
            // The cluster may have switched its protocol.
            resources.refresh();
        }
        String none = whyNone();
        if (none != null) {
            throw new IllegalStateException(none);
        }
    }

    private @Nullable String whyNone() {
        EpochProofs proofs = resources.proofs();
        ProtocolFactory protocol = proofs.protocol(proofs.history().epoch());
        return protocol.proofs().certifies()
                ? null
                : "members of a " + protocol.name() + " group sign nothing that proves an execution;"
                        + " receipts need a cluster made with --protocol pbft, or switched to it";
    }

    private Receipt.Check check(Receipt receipt) {
        return resources.proofs().check(group.client().group(), receipt);
    }

    /** The result of a call, and the verified receipt of its command. */
    public record Proved<T>(T result, Receipt receipt) {}

    /** As {@link Proofs#submit}. */
    public CompletableFuture<Receipt> submit(Bytes command) {
        return submit(command, timeout);
    }

    private CompletableFuture<Receipt> submit(Bytes command, Duration limit) {
        String none = whyNone();
        return none == null
                ? Proofs.through(group.client()).submit(command, this::check, limit)
                : CompletableFuture.failedFuture(new ClientException(ErrorCode.USAGE, none));
    }

    /**
     * For typed clients: {@code call} submits exactly one command to the group that it gets. Fails as {@link #submit}.
     */
    public <T> CompletableFuture<Proved<T>> call(Function<Group, CompletableFuture<T>> call) {
        OneCommand recorder = new OneCommand(group, timeout, new AtomicBoolean(), new AtomicReference<>());
        return Futures.map(call.apply(recorder), result -> {
            Receipt receipt = recorder.receipt.get();
            if (receipt == null) {
                throw new IllegalStateException(
                        "the function has submitted no command to the group that was passed to it. Only commands have"
                                + " receipts; queries have none");
            }
            return new Proved<>(result, receipt);
        });
    }

    /**
     * Checks a receipt of this group without a node, with the epochs that the client knows. Throws {@link
     * ClientException} with VERIFICATION_FAILED.
     */
    public void verify(Receipt receipt) {
        String error = check(receipt).validate(receipt);
        if (error != null) {
            throw new ClientException(ErrorCode.VERIFICATION_FAILED, error);
        }
    }

    /** One line of JSON, as {@code concordat verify} reads it. It holds the certificates up to its epoch. */
    public String toJson(Receipt receipt) {
        try {
            return resources.proofs().toJson(receipt);
        } catch (MalformedException e) {
            throw new IllegalArgumentException("the receipt is damaged: " + e.getMessage(), e);
        }
    }

    /** The group of one {@link #call}. Its views share the command and the receipt. */
    private final class OneCommand implements Group {
        private final Group reads;
        private final Duration limit;
        private final AtomicBoolean used;
        private final AtomicReference<@Nullable Receipt> receipt;

        OneCommand(Group reads, Duration limit, AtomicBoolean used, AtomicReference<@Nullable Receipt> receipt) {
            this.reads = reads;
            this.limit = limit;
            this.used = used;
            this.receipt = receipt;
        }

        @Override
        public String name() {
            return reads.name();
        }

        @Override
        public CompletableFuture<Outcome> submit(Bytes command) {
            if (used.getAndSet(true)) {
                throw new IllegalStateException("a receipt proves one command; make a call for each");
            }
            return Futures.map(Receipts.this.submit(command, limit), proof -> {
                receipt.set(proof);
                return new Outcome.Reply(proof.outcome().bytes());
            });
        }

        @Override
        public CompletableFuture<Outcome> query(Bytes query) {
            return reads.query(query);
        }

        @Override
        public Group within(Duration other) {
            return new OneCommand(reads.within(other), other, used, receipt);
        }

        @Override
        public Group readingAt(int node) {
            return new OneCommand(reads.readingAt(node), limit, used, receipt);
        }
    }
}
