package io.concordat.simulation.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.protocol.Protocol;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ForwardingProtocolTest {
    private static final Map<Class<?>, Object> SAMPLES = Map.of(
            int.class,
            7,
            long.class,
            11L,
            boolean.class,
            true,
            String.class,
            "text",
            List.class,
            List.of(1),
            Set.class,
            Set.of(2));

    @Test
    void everyMethodThatTheEngineCallsReachesTheDelegate() throws ReflectiveOperationException {
        List<Object> received = new ArrayList<>();
        Protocol recording = (Protocol) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Protocol.class}, (proxy, method, arguments) -> {
                    received.add(method);
                    received.add(arguments == null ? List.of() : Arrays.asList(arguments));
                    return SAMPLES.get(method.getReturnType());
                });
        Protocol forwarding = new ForwardingProtocol() {
            @Override
            protected Protocol delegate() {
                return recording;
            }
        };
        for (Method method : Protocol.class.getMethods()) {
            received.clear();
            Object[] arguments =
                    Arrays.stream(method.getParameterTypes()).map(SAMPLES::get).toArray();

            Object result = method.invoke(forwarding, arguments);

            assertThat(received).containsExactly(method, Arrays.asList(arguments));
            assertThat(result).as(method.getName()).isEqualTo(SAMPLES.get(method.getReturnType()));
        }
    }
}
