package io.concordat.client.internal.group;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.reads.IdempotentRequests;
import io.concordat.client.internal.session.SessionCore;
import io.concordat.client.internal.session.SessionReceiver;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.Receipt;
import io.concordat.transport.internal.ProofFrames;
import io.concordat.transport.internal.ProofFrames.Question;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Fetches proofs that others can verify: receipts for this client's commands, and evidence against Byzantine members.
 * Futures fail with {@link ClientException}. Thread-safe; nothing here blocks.
 */
public final class Proofs {
    private static final Duration SESSION = Duration.ofSeconds(60);

    private final ClientCore client;
    private final ClientContext context;

    private Proofs(ClientCore client) {
        this.client = client;
        this.context = client.context;
    }

    public static Proofs through(ClientCore client) {
        return new Proofs(client);
    }

    /**
     * Fetches the receipt for an executed command, signed by f+1 members. Replicas delete it when the session
     * acknowledges the reply, that is with the next command or KEEP_ALIVE.
     *
     * @param session its id
     * @param number the command's number in its session: 1, 2, 3 …
     * @param checks gives the check for the epoch of a member's part. Too few valid parts fail the future with
     *     NO_RECEIPT
     */
    public CompletableFuture<Receipt> receipt(
            Bytes session, long number, Function<Receipt, Receipt.Check> checks, Duration timeout) {
        long deadline = context.deadline(timeout);
        List<Integer> voters = client.nodes();
        ReceiptCollector parts = new ReceiptCollector(checks, voters.size());
        for (int node : voters) {
            ask(node, id -> new Question.ReceiptOf(id, session, number), deadline, parts);
        }
        closeWithClient(parts.whole());
        return parts.whole();
    }

    /** The timer of a retry ends with the client. */
    private void closeWithClient(CompletableFuture<Receipt> receipt) {
        client.services.add(
                () -> {
                    context.deliver(() -> receipt.completeExceptionally(
                            new ClientException(ErrorCode.NO_RECEIPT, "the client was closed")));
                    return CompletableFuture.completedFuture(null);
                },
                receipt);
    }

    /**
     * Executes {@code command} in a session of its own and fetches its receipt, which holds the result. Fails with
     * {@link OutcomeException} if the command has no reply, and with NO_RECEIPT if it was executed but is not proved.
     */
    public CompletableFuture<Receipt> submit(Bytes command, Function<Receipt, Receipt.Check> checks, Duration timeout) {
        long deadline = context.deadline(timeout);
        long epoch = client.epoch();
        SessionCore session = client.sessions.start(SESSION, SessionReceiver.NONE, SessionCore.Use.RECEIPT);
        CompletableFuture<Outcome> sent = session.submit(command, timeout);
        CompletableFuture<Receipt> receipt = sent.thenCompose(outcome -> {
            if (!(outcome instanceof Outcome.Reply)) {
                throw new OutcomeException(outcome);
            }
            Attempts attempts = new Attempts(session.id(), command, checks, deadline, epoch);
            closeWithClient(attempts.receipt);
            context.loop.execute(attempts::watch);
            return attempts.receipt;
        });
        Futures.whenDone(receipt, session::abandon);
        return Futures.cancelling(sent, receipt);
    }

    /**
     * The voters of a new epoch can prove only batches of that epoch. So after a handover the command is sent again,
     * which returns its stored reply in a new batch.
     */
    private final class Attempts {
        final CompletableFuture<Receipt> receipt = new CompletableFuture<>();
        private final Bytes session;
        private final Bytes command;
        private final Function<Receipt, Receipt.Check> checks;
        private final long deadline;
        private final long executedIn;
        private long askedIn = -1;

        Attempts(Bytes session, Bytes command, Function<Receipt, Receipt.Check> checks, long deadline, long epoch) {
            this.session = session;
            this.command = command;
            this.checks = checks;
            this.deadline = deadline;
            this.executedIn = epoch;
        }

        void watch() {
            if (receipt.isDone()) {
                return;
            }
            long epoch = client.epoch();
            boolean proves = context.setup.replies().everyMember();
            if (epoch > executedIn && proves) {
                repeat();
            }
            if (askedIn < 0 || (epoch > askedIn && proves)) {
                askedIn = epoch;
                collect();
            }
            Futures.whenDone(
                    receipt, context.loop.schedule(context.setup.timeouts().alone(), this::watch)::cancel);
        }

        private void repeat() {
            GroupConnection voters = client.router.toGroup();
            if (voters != null) {
                Bundle bundle = Bundle.commands(context.identity(session), 1, List.of(command), 0, 0, context::sign);
                voters.send(Messages.bundle(context.setup.group(), bundle, context.timeoutMillis(deadline)));
            }
        }

        private void collect() {
            CompletableFuture<Receipt> parts = receipt(session, 1, checks, Duration.ofNanos(deadline - context.now()));
            long epoch = askedIn;
            Futures.whenDone(receipt, () -> parts.cancel(false));
            CompletableFuture<?> unused = parts.whenComplete((whole, failure) -> {
                boolean superseded =
                        client.epoch() > epoch && context.setup.replies().everyMember();
                if (failure == null) {
                    receipt.complete(whole);
                } else if (!superseded || context.now() >= deadline) {
                    receipt.completeExceptionally(failure);
                }
            });
        }
    }

    private void ask(int node, LongFunction<Question> naming, long deadline, ReceiptCollector parts) {
        IdempotentRequests.FrameFactory question = id -> ProofFrames.question(context.setup.group(), naming.apply(id));
        CompletableFuture<?> unused = client.ask(node, deadline, question).whenComplete((answer, failure) -> {
            String error = failure == null ? "" : String.valueOf(failure.getMessage());
            if (answer instanceof Answer.ProofAnswer proof) {
                ErrorCode code = proof.failure().none() ? null : proof.failure().error();
                if (code == ErrorCode.NOT_READY || code == ErrorCode.BUSY) {
                    // This member has not executed the command yet.
                    again(node, naming, deadline, parts);
                    return;
                }
                error = code == null
                        ? parts.add(proof.proof(), context.setup.limits())
                        : code + ": " + proof.failure().message();
            }
            parts.settled(node, error);
        });
    }

    private void again(int node, LongFunction<Question> naming, long deadline, ReceiptCollector parts) {
        long pause = context.setup.timeouts().firstBackoff();
        if (parts.whole().isDone()) {
            return;
        }
        if (context.now() + pause >= deadline) {
            parts.settled(node, "it has not executed the command, or has deleted the receipt");
            return;
        }
        context.loop.execute(() -> context.loop.schedule(pause, () -> ask(node, naming, deadline, parts)));
    }

    /** The evidence records of {@code node}, encoded by its protocol. They are not verified here. */
    public CompletableFuture<List<Bytes>> evidence(int node, Duration timeout) {
        return evidence(node, 0, context.deadline(timeout), new ArrayList<>());
    }

    private CompletableFuture<List<Bytes>> evidence(int node, long from, long deadline, List<Bytes> found) {
        IdempotentRequests.FrameFactory question =
                id -> ProofFrames.question(context.setup.group(), new Question.EvidenceFrom(id, from));
        return client.ask(node, deadline, question).thenCompose(answer -> {
            Answer.ProofAnswer page = (Answer.ProofAnswer) answer;
            page.failure().orThrow();
            long last = read(page.proof(), found);
            boolean more = last >= from && last < Long.MAX_VALUE;
            return more ? evidence(node, last + 1, deadline, found) : CompletableFuture.completedFuture(found);
        });
    }

    /** Returns the index of the page's last record, -1 if it is empty. */
    private static long read(Bytes page, List<Bytes> into) {
        ByteReader in = new ByteReader(page);
        long last = -1;
        try {
            while (in.remaining() > 0) {
                last = in.u64();
                into.add(in.sized(in.remaining()).compact());
            }
        } catch (MalformedException e) {
            throw new ClientException(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
        return last;
    }

    /**
     * Combines the members' parts into a receipt. Each part is verified by itself, and only parts with equal content
     * are combined. Thread-safe.
     */
    static final class ReceiptCollector {
        private final Function<Receipt, Receipt.Check> checks;
        private final CompletableFuture<Receipt> whole = new CompletableFuture<>();
        private final Map<Statement, List<Receipt>> alike = new LinkedHashMap<>();
        private final TreeMap<Integer, String> failures = new TreeMap<>();
        private int open;

        /** The content that must be equal. Certificates may differ, because each is a proof by itself. */
        private record Statement(long epoch, Bytes bundle, long index, Receipt.Outcome outcome) {}

        ReceiptCollector(Function<Receipt, Receipt.Check> checks, int nodes) {
            this.checks = checks;
            this.open = nodes;
        }

        CompletableFuture<Receipt> whole() {
            return whole;
        }

        /** Returns why the part is invalid, or an empty text. */
        String add(Bytes encoded, Limits limits) {
            Receipt part;
            try {
                part = Receipt.decode(encoded, limits);
            } catch (MalformedException e) {
                return "its part cannot be read: " + e.getMessage();
            }
            Receipt.Check check = checks.apply(part);
            String error = new Receipt.Check(check.proofContext(), check.rules(), 1).validate(part);
            if (error != null) {
                return error;
            }
            Receipt made = joined(part);
            if (made != null) {
                whole.complete(made);
            }
            return "";
        }

        /** A valid receipt has exactly f+1 replies, and the thread of a later part may be the first to deliver. */
        synchronized @Nullable Receipt joined(Receipt part) {
            Receipt.Check check = checks.apply(part);
            Statement statement = new Statement(
                    part.context().epoch(),
                    part.bundle().digest().bytes(),
                    part.batch().index(),
                    part.outcome());
            List<Receipt> same = alike.computeIfAbsent(statement, s -> new ArrayList<>());
            int node = part.replies().get(0).node();
            if (same.size() < check.equal()
                    && same.stream().noneMatch(p -> p.replies().get(0).node() == node)) {
                same.add(part);
            }
            return same.size() < check.equal()
                    ? null
                    : same.get(0)
                            .with(same.stream().map(p -> p.replies().get(0)).toList());
        }

        /** This node will not send anything else. */
        void settled(int node, String failure) {
            synchronized (this) {
                open--;
                if (!failure.isEmpty()) {
                    failures.put(node, failure);
                }
                if (open > 0) {
                    return;
                }
            }
            whole.completeExceptionally(
                    new ClientException(ErrorCode.NO_RECEIPT, "too few members give the same receipt: " + failures));
        }
    }
}
