package io.concordat.spring.internal;

import io.concordat.NodeBuilder;
import io.concordat.api.StateMachine;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.spring.HostedMachine;
import io.concordat.spring.HostedType;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.aop.framework.Advised;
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
        Map<String, HostedType> types = beans.getBeansOfType(HostedType.class);
        types.forEach((name, type) -> {
            builder.hostType(type.type(), group -> withoutProxy(type.machines().apply(group)));
            covered.add(type.type());
            covered.addAll(List.of(beans.getDependenciesForBean(name)));
        });
        List<Supplier<StateMachine>> suppliers = Stream.concat(
                        hosted.values().stream().map(HostedMachine::machines),
                        types.values().stream()
                                .<Supplier<StateMachine>>map(
                                        type -> () -> type.machines().apply(type.type())))
                .toList();
        hosted.forEach((name, machine) -> {
            builder.host(machine.group(), () -> withoutProxy(machine.machines().get()));
            covered.add(machine.group());
            covered.addAll(List.of(beans.getDependenciesForBean(name)));
        });
        machines.forEach((name, bean) -> {
            if (covered.contains(name)) {
                return;
            }
            StateMachine machine = withoutProxy(bean);
            if (suppliers.stream().noneMatch(each -> supplies(each, machine, beans.isPrototype(name)))) {
                builder.host(name, machine);
            }
        });
    }

    /** Spring records no dependency on a bean that is looked up later, as through an {@code ObjectProvider}. */
    private static boolean supplies(Supplier<StateMachine> hosted, StateMachine bean, boolean prototype) {
        StateMachine supplied = MachineOnDisk.unwrap(withoutProxy(hosted.get()));
        return prototype ? bean.getClass().isInstance(supplied) : supplied == bean;
    }

    /**
     * A proxy cannot forward the final methods of a typed machine. They would run on its empty fields and fail every
     * command, also those of the log after a restart.
     */
    private static StateMachine withoutProxy(StateMachine machine) {
        if (machine instanceof MachineOnDisk onDisk && MachineOnDisk.unwrap(onDisk) instanceof Advised) {
            return onDisk.with(withoutProxy(MachineOnDisk.unwrap(onDisk)));
        }
        if (!(machine instanceof Advised proxy)) {
            return machine;
        }
        Object target;
        try {
            target = proxy.getTargetSource().getTarget();
        } catch (Exception e) {
            throw new IllegalStateException("the proxy of a state machine has no target: " + e.getMessage(), e);
        }
        return target instanceof StateMachine inner ? withoutProxy(inner) : machine;
    }
}
