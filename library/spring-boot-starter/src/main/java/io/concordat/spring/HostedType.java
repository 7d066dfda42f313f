package io.concordat.spring;

import io.concordat.api.StateMachine;
import java.util.Objects;
import java.util.function.Function;

/**
 * A bean that gives the member a type of state machine, whose groups an administrator creates and removes: {@code new
 * HostedType("tenant", name -> new Tenant())}.
 *
 * @param machines as for {@link io.concordat.NodeBuilder#hostType}
 */
public record HostedType(String type, Function<String, StateMachine> machines) {
    public HostedType {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(machines, "machines");
    }
}
