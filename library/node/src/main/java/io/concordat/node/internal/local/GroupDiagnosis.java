package io.concordat.node.internal.local;

import io.concordat.api.Codec;
import io.concordat.api.Outcome;
import io.concordat.api.StateMachine;
import io.concordat.api.internal.RepliesByRequest;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.diagnosis.DiagnosedMachine;
import io.concordat.engine.internal.execution.diagnosis.FailedCall;
import io.concordat.engine.internal.execution.diagnosis.Printable;
import io.concordat.engine.internal.execution.diagnosis.RecordFormats;
import io.concordat.engine.internal.execution.diagnosis.WriteComparison;
import io.concordat.engine.internal.execution.diagnosis.WriteTranscript;
import io.concordat.net.internal.text.SavedText;
import io.concordat.node.TestCluster;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the state machines of one group of a {@link TestCluster} have done wrong. Thread-safe. */
public final class GroupDiagnosis {
    private static final int KEPT_FAILURES = 1_000;
    private static final Map<String, Set<String>> METHODS_BY_CODE =
            Map.of("FAILED", Set.of("apply", "nextDeadline", "keyedOnly"), "INTERNAL", Set.of("query"));

    /** The watched machines get their time from here. */
    public final SkippedTime time = new SkippedTime();

    private final WriteComparison writes =
            new WriteComparison(this::requestText, command -> reply -> decodeReply(command, reply));
    private final Deque<FailedCall> failures = new ArrayDeque<>();
    private final RecordFormats formats = new RecordFormats();
    private final String name;
    private volatile Codec.@Nullable Pair<?, ?> codec;

    public GroupDiagnosis(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    /** From now on, reports show requests and replies as values. */
    public void decodeWith(Codec.Pair<?, ?> ofGroup) {
        codec = ofGroup;
    }

    private String requestText(Bytes request) {
        Codec.Pair<?, ?> known = codec;
        return known == null ? Printable.of(request) : Printable.of(request, known.requests()::decode);
    }

    /** A typed machine puts a zero byte before its reply. */
    private @Nullable Object decodeReply(Bytes command, Bytes reply) throws MalformedException {
        Codec.Pair<?, ?> known = codec;
        return known == null || reply.isEmpty() || reply.get(0) != 0
                ? reply
                : RepliesByRequest.ofEncoded(known, command).decode(reply.slice(1, reply.length() - 1));
    }

    /** {@code beginsEmpty}: false for a member whose first state may come from the others. */
    Supplier<StateMachine> watch(int member, boolean beginsEmpty, Supplier<StateMachine> machines) {
        if (!beginsEmpty) {
            writes.skipFirstOpen(member);
        }
        return () ->
                new DiagnosedMachine(machines.get(), member, writes, this::failed, time).reportingFormatsTo(formats);
    }

    /** For members in other processes. */
    void replay(SortedMap<Integer, List<String>> transcripts) {
        WriteTranscript.replay(transcripts, writes);
    }

    /** As {@link TestCluster#assertCompatibleRecords}. */
    public void assertCompatibleRecords(Path file) throws IOException {
        List<String> recorded = Files.exists(file)
                ? SavedText.decode(Files.readAllBytes(file), file.toString())
                        .lines()
                        .toList()
                : List.of();
        List<String> lines = formats.compare(recorded, codec);
        if (lines.equals(recorded)) {
            return;
        }
        if (recorded.isEmpty() || Files.isWritable(file)) {
            Path folder = file.getParent();
            if (folder != null && !Files.isDirectory(folder)) {
                Files.createDirectories(folder);
            }
            Files.write(file, lines);
        } else {
            Logs.of(GroupDiagnosis.class)
                    .warn("{} is read-only and lacks some formats. Run this test where it can add them.", file);
        }
    }

    private synchronized void failed(FailedCall call) {
        if (failures.size() == KEPT_FAILURES) {
            failures.removeFirst();
        }
        failures.addLast(call);
    }

    public @Nullable String difference() {
        String inState = writes.difference();
        String first = inState == null ? writes.differingReply() : inState;
        return first == null ? null : first + writes.earlierCommands();
    }

    /** The status of a member may be older than a reply that it has sent. */
    public long newestCommandIndex() {
        return writes.newestCommandIndex();
    }

    public synchronized List<Throwable> exceptions() {
        return failures.stream().map(FailedCall::thrown).toList();
    }

    /** Replicas leave the exception out of a refusal, because its text may differ between them. */
    public synchronized Outcome explain(Bytes request, Outcome outcome) {
        if (outcome instanceof Outcome.Refused refused) {
            Set<String> methods = METHODS_BY_CODE.getOrDefault(refused.code(), Set.of());
            return new Outcome.Refused(refused.code(), refused.message() + cause(request, methods));
        }
        // A command that stops the members gets no answer.
        return outcome instanceof Outcome.Unknown unknown
                ? new Outcome.Unknown(unknown.message() + cause(request, Set.of("apply")))
                : outcome;
    }

    private String cause(Bytes request, Set<String> methods) {
        for (Iterator<FailedCall> newest = failures.descendingIterator(); newest.hasNext(); ) {
            FailedCall call = newest.next();
            if (request.equals(call.request()) && methods.contains(call.method())) {
                return "; " + call.describe(this::requestText);
            }
        }
        return "";
    }
}
