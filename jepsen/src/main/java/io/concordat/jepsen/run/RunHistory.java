package io.concordat.jepsen.run;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.Explanation;
import io.concordat.jepsen.check.Window;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.history.HistoryWriter;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.LockModels.Semaphore;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The content of a run's history.edn. */
record RunHistory(List<HistoryEvent> events, List<FaultSpan> faults) {
    private record Marker(FaultSpan fault, String change, long nanos) {}

    /** Events and markers of faults, in the order of time. The initial state of {@code model} comes last. */
    void write(Appendable out, @Nullable Model<?> model) throws IOException {
        ArrayDeque<Marker> markers = faults.stream()
                .flatMap(f -> Stream.of(new Marker(f, "start", f.from()), new Marker(f, "stop", f.to())))
                .sorted(Comparator.comparingLong(Marker::nanos))
                .collect(Collectors.toCollection(ArrayDeque::new));

        HistoryWriter writer = new HistoryWriter(out);
        for (HistoryEvent event : events) {
            write(writer, markers, event.nanos());
            writer.write(event);
        }
        write(writer, markers, Long.MAX_VALUE);
        if (model instanceof Register register && register.initial() instanceof Long value) {
            writer.initialState(value, end());
        } else if (model instanceof Semaphore semaphore) {
            writer.initialState(semaphore.permits(), end());
        }
    }

    private long end() {
        return Stream.concat(
                        events.stream().map(HistoryEvent::nanos),
                        faults.stream().map(FaultSpan::to))
                .reduce(0L, Math::max);
    }

    private static void write(HistoryWriter writer, ArrayDeque<Marker> markers, long until) throws IOException {
        while (!markers.isEmpty() && markers.element().nanos() <= until) {
            Marker next = markers.remove();
            writer.marker(
                    next.change() + "-" + next.fault().nemesis(), next.fault().target(), next.nanos());
        }
    }

    /** Empty unless the history is invalid. The lines are those of history.edn. */
    Optional<Explanation> explain(Judgement judgement, @Nullable Window<?> window) {
        return judgement.validity() == Validity.INVALID
                ? Explanation.withWindow(judgement, readBack(), window)
                : Optional.empty();
    }

    private @Nullable Recording readBack() {
        try {
            StringBuilder text = new StringBuilder();
            write(text, null);
            return HistoryFile.load(new StringReader(text.toString()));
        } catch (IOException | MalformedHistoryException e) {
            // A user's workload may record objects that do not print as EDN.
            return null;
        }
    }
}
