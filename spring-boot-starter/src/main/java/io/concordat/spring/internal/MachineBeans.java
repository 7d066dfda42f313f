package io.concordat.spring.internal;

import io.concordat.NodeBuilder;
import io.concordat.api.StateMachine;
import io.concordat.spring.HostedMachine;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Turns the beans of an application into the groups of its member. */
final class MachineBeans {
    private MachineBeans() {}

    static void host(
            NodeBuilder builder,
            Map<String, HostedMachine> hosted,
            Map<String, StateMachine> machines,
            ConfigurableListableBeanFactory beans) {
        Set<String> covered = new HashSet<>();
        hosted.forEach((name, machine) -> {
            builder.host(machine.group(), () -> withoutProxy(machine.machines().get()));
            covered.add(machine.group());
            covered.addAll(List.of(beans.getDependenciesForBean(name)));
        });
        machines.forEach((name, machine) -> {
            if (!covered.contains(name)) {
                builder.host(name, withoutProxy(machine));
            }
        });
    }

    /**
     * A proxy cannot forward the final methods of a typed machine. They would run on its empty fields and fail every
     * command, also those of the log after a restart.
     */
    private static StateMachine withoutProxy(StateMachine machine) {
        return AopProxyUtils.getSingletonTarget(machine) instanceof StateMachine target
                ? withoutProxy(target)
                : machine;
    }
}
