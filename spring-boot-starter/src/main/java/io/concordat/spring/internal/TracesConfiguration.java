package io.concordat.spring.internal;

import io.concordat.api.CallObserver;
import io.concordat.api.Node;
import io.concordat.remote.CallTraces;
import io.concordat.remote.ConcordatClient;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/**
 * Connects the application's {@link ObservationRegistry} when all beans exist. The registry may depend on the node,
 * through its meters, so the node must not depend on the registry.
 */
@AutoConfiguration
@ConditionalOnClass(ObservationRegistry.class)
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
final class TracesConfiguration {
    @Bean
    @Lazy(false)
    SmartInitializingSingleton concordatTraces(
            ObjectProvider<ObservationRegistry> registries,
            ObjectProvider<Node> nodes,
            ObjectProvider<ConcordatClient> clients) {
        return () -> {
            ObservationRegistry registry = registries.getIfUnique();
            if (registry != null) {
                CallObserver observer = new CallTraces(registry);
                nodes.forEach(node -> observe(node, observer));
                clients.forEach(client -> client.observeCalls(observer));
            }
        };
    }

    private static void observe(Node node, CallObserver observer) {
        try {
            node.observeCalls(observer);
        } catch (UnsupportedOperationException ownImplementation) {
            // Such as a test's stand-in, which must not stop the start.
        }
    }
}
