package io.concordat.jepsen.check;

import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.history.Edn;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Operation.Interval;
import io.concordat.jepsen.model.RegisterModels.Register;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the other initial values under which a history of registers may get another verdict. */
final class InitialValues {
    private static final int MOST = 3;

    private InitialValues() {}

    /** The values in EDN. Only an operation that is called before the first write returns can see the initial value. */
    static List<String> alternatives(History history, boolean beginsEmpty, Validity verdict) {
        Map<@Nullable Object, Integer> overwritten = new HashMap<>();
        Set<String> seen = new LinkedHashSet<>();
        for (Operation o : history.operations()) {
            if (o.called() > overwritten.getOrDefault(o.key(), Interval.NEVER)) {
                continue;
            }
            if (Register.DIFFERENT.equals(o.result()) || isTransaction(o)) {
                seen.addAll(List.of("nil", "0"));
            } else if (o.f().equals("read")) {
                if (o.result() != null) {
                    seen.add(o.result().equals(HistoryBuilder.ABSENT) ? "nil" : Edn.write(o.result()));
                }
            } else {
                overwritten.merge(o.key(), o.returned(), Math::min);
                if (o.f().equals("cas") && o.argument() instanceof List<?> change && !change.isEmpty()) {
                    seen.add(Edn.write(change.get(0)));
                }
            }
        }
        if (verdict == Validity.VALID) {
            return !beginsEmpty && seen.contains("0") ? List.of("nil") : List.of();
        }
        seen.remove(beginsEmpty ? "nil" : "0");
        return seen.stream()
                .sorted(Comparator.comparing(value -> !value.equals("nil") && !value.equals("0")))
                .limit(MOST)
                .toList();
    }

    private static boolean isTransaction(Operation o) {
        return o.argument() instanceof List<?> steps && !steps.isEmpty() && steps.get(0) instanceof List<?>;
    }
}
