package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.CollectionModels.ElementSet;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Maelstrom's broadcast: a set of messages whose reads may lag behind, as long as no message is lost in the end. */
public record Broadcast() implements Model<Set<Object>>, RelaxedModel {
    private static final ElementSet MESSAGES = new ElementSet(Set.of());

    @Override
    public Set<Object> initial() {
        return MESSAGES.initial();
    }

    @Override
    public @Nullable Set<Object> step(Set<Object> state, Operation operation) {
        return MESSAGES.step(state, operation);
    }

    @Override
    public void examine(Operation operation) {
        if (!Set.of("read", "broadcast", "add").contains(operation.f())) {
            throw operation.unknownTo("broadcast");
        }
        if (readOnly(operation) && operation.result() != null && !(operation.result() instanceof Collection<?>)) {
            throw operation.malformed("a vector of messages");
        }
    }

    @Override
    public boolean readOnly(Operation operation) {
        return operation.f().equals("read");
    }

    @Override
    public boolean relaxed() {
        return true;
    }
}
