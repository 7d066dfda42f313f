package io.concordat.simulation.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Access;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A default method that a wrapper does not override silently replaces that of the user's machine. */
class ObservedMachineTest {
    private static final Bytes REQUEST = Bytes.utf8("request");
    private static final Bytes WITH_ID = Bytes.concat(Bytes.wrap(new byte[8]), REQUEST);

    private final Map<String, List<Object>> calls = new HashMap<>();

    @Test
    void everyMethodOfTheMachineAndOfItsCommandIsForwarded() throws Exception {
        SimulationPlan plan = new SimulationPlan(new RaftFactory());
        ReplicaMonitor monitor = new SimulatedCluster(plan, 1).nodes.get(0).monitor;
        StateMachine observed = new ObservedMachine(() -> recording(StateMachine.class), null, 0, 0, monitor);
        observed.open(recording(KeyedState.class));

        assertForwards(StateMachine.class, observed);
        assertThat(List.of("isFast", "keyedOnly", "onlyAdds"))
                .allSatisfy(method -> assertThat(calls.get(method)).containsExactly(REQUEST));
        Command command = (Command) Objects.requireNonNull(calls.get("apply")).get(0);
        assertThat(command.bytes()).isEqualTo(REQUEST);
        assertForwards(Command.class, command);
    }

    private void assertForwards(Class<?> type, Object wrapper) throws ReflectiveOperationException {
        for (Method method : type.getMethods()) {
            if (!method.getName().equals("bytes")) {
                calls.remove(method.getName());
                method.invoke(
                        wrapper,
                        Arrays.stream(method.getParameterTypes()).map(this::any).toArray());
                assertThat(calls.keySet()).contains(method.getName());
            }
        }
    }

    private <T> T recording(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    calls.put(method.getName(), arguments == null ? List.of() : Arrays.asList(arguments));
                    return any(method.getReturnType());
                }));
    }

    private @Nullable Object any(Class<?> type) {
        Map<Class<?>, Object> values = Map.of(
                Bytes.class,
                WITH_ID,
                String.class,
                "1",
                long.class,
                1L,
                int.class,
                1,
                boolean.class,
                true,
                Optional.class,
                Optional.empty(),
                Access.class,
                Access.READ_ALL,
                Query.class,
                new Query(REQUEST, 1, 1));
        return type.isInterface() ? recording(type) : values.get(type);
    }
}
