package io.concordat.spring;

import io.concordat.api.StateMachine;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A bean that gives the member the state machine of one group: {@code new HostedMachine("ledger", Ledger::new)}.
 *
 * @param group a group of {@code concordat init DIR --group NAME}
 * @param machines as for {@link io.concordat.NodeBuilder#host(String, Supplier)}
 */
public record HostedMachine(String group, Supplier<StateMachine> machines) {
    public HostedMachine {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(machines, "machines");
    }
}
