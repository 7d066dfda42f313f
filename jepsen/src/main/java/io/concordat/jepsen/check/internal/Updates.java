package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.MicroOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Which transaction wrote or appended each value. Dependencies can be inferred only if that is unambiguous. */
public final class Updates {
    /**
     * @param index its position among {@code siblings}
     * @param siblings all values that the transaction gives to this key, in order
     */
    record Update(Operation transaction, int index, List<Object> siblings) {
        Object value() {
            return siblings.get(index);
        }

        boolean isLast() {
            return index == siblings.size() - 1;
        }
    }

    private final Map<Object, Map<Object, Update>> byKey = new LinkedHashMap<>();

    private Updates() {}

    /** Empty when a key gets the same value twice. */
    public static Optional<Updates> of(List<Operation> transactions) {
        Updates all = new Updates();
        for (Operation transaction : transactions) {
            Map<Object, List<Object>> own = new HashMap<>();
            for (MicroOperation step : MicroOperation.of(transaction)) {
                if (!step.reads()) {
                    List<Object> siblings = own.computeIfAbsent(step.key(), key -> new ArrayList<>());
                    Update update = new Update(transaction, siblings.size(), siblings);
                    siblings.add(step.known());
                    Map<Object, Update> values = all.byKey.computeIfAbsent(step.key(), key -> new LinkedHashMap<>());
                    if (values.put(step.known(), update) != null) {
                        return Optional.empty();
                    }
                }
            }
        }
        return Optional.of(all);
    }

    @Nullable
    Update find(Object key, @Nullable Object value) {
        return byKey.getOrDefault(key, new HashMap<>()).get(value);
    }

    public boolean anyIs(Object value) {
        return byKey.values().stream().anyMatch(values -> values.containsKey(value));
    }

    /** The first update of the key by each transaction, in the order of the calls. */
    List<Update> firstUpdates(Object key) {
        return byKey.getOrDefault(key, Map.of()).values().stream()
                .filter(update -> update.index == 0)
                .toList();
    }
}
