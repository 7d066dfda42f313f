package io.concordat.jepsen.check;

import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.Broadcast;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** No read may invent a message, and the last read must show every message that was acknowledged or seen before it. */
final class BroadcastDecider implements ExplainingDecider {
    @Override
    public String name() {
        return "broadcast-losses";
    }

    @Override
    public <S> Optional<Verdict> decide(
            Problem<S> problem, SearchBudget budget, List<Operation> failed, Consumer<Anomaly> proof) {
        if (!(problem.model() instanceof Broadcast model)) {
            return Optional.empty();
        }
        Map<Object, Integer> sentAt = new HashMap<>();
        Operation last = null;
        for (Operation o : problem.operations()) {
            if (!model.readOnly(o)) {
                sentAt.putIfAbsent(o.present(o.argument()), o.called());
            } else if (o.result() != null) {
                last = o;
            }
        }
        Set<Object> delivered = new HashSet<>(last == null ? List.of() : messages(last));
        for (Operation o : problem.operations()) {
            for (Object message : messages(o)) {
                if (sentAt.getOrDefault(message, Integer.MAX_VALUE) > o.returned()) {
                    return Optional.of(refute(
                            Anomaly.of(
                                    "A returned " + Anomaly.text(message) + ", which no successful broadcast had sent.",
                                    o),
                            proof));
                }
                if (last != null && o.returned() < last.called() && !delivered.contains(message)) {
                    return Optional.of(refute(
                            Anomaly.of(
                                    "Message " + Anomaly.text(message)
                                            + " was lost: the last read, A, lacks it, although B had "
                                            + (model.readOnly(o) ? "read" : "sent") + " it before A was called.",
                                    last,
                                    o),
                            proof));
                }
            }
        }
        return Optional.of(new Verdict.Valid(problem.operations(), name()));
    }

    private static Collection<?> messages(Operation o) {
        if (!o.f().equals("read")) {
            return List.of(o.present(o.argument()));
        }
        return o.result() instanceof Collection<?> all ? all : List.of();
    }
}
