package io.concordat.api.internal;

import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Checks that a party's relay acknowledges the outbox that it reads. The machine cannot check that, because a query has
 * no caller, and the numbers of all outboxes look alike.
 */
public final class RelayRequests {
    private RelayRequests() {}

    /** Throws {@link IllegalArgumentException} if two records differ in a component of the same name and type. */
    public static void requireSameOutbox(Object query, Object acknowledgement) {
        Map<String, Object> acknowledged = componentsOf(acknowledgement);
        componentsOf(query).forEach((component, value) -> {
            if (!Objects.deepEquals(value, acknowledged.getOrDefault(component, value))) {
                throw new IllegalArgumentException("the relay's query " + query + " and its acknowledgement "
                        + acknowledgement + " differ in '" + component + "', so it could discard messages that it has"
                        + " not delivered: pass the same value to both, or rename a component that selects no outbox");
            }
        });
    }

    /** Empty unless the request is a record that its module lets this one read. */
    private static Map<String, Object> componentsOf(Object request) {
        Map<String, Object> values = new TreeMap<>();
        if (request instanceof Record) {
            for (RecordComponent each : request.getClass().getRecordComponents()) {
                try {
                    if (each.getAccessor().trySetAccessible()) {
                        String declaration = each.getType().getSimpleName() + " " + each.getName();
                        values.put(declaration, each.getAccessor().invoke(request));
                    }
                } catch (ReflectiveOperationException e) {
                    throw new IllegalArgumentException("cannot read " + each.getName() + " of " + request, e);
                }
            }
        }
        return values;
    }
}
