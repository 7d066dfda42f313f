package io.concordat.spring.internal;

import io.concordat.api.CallObserver;
import io.concordat.api.Node;
import io.concordat.api.internal.FallbackObserver;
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
 * Gives nodes and clients without an observer the application's {@link CallObserver} bean, or else spans in its {@link
 * ObservationRegistry}. That happens when all beans exist, because the registry may depend on the node, through its
 * meters.
 */
@AutoConfiguration
@ConditionalOnClass(ObservationRegistry.class)
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
final class TracesConfiguration {
    /** The qualified name leaves "concordatTraces" to the application. */
    @Bean("io.concordat.spring.traces")
    @Lazy(false)
    SmartInitializingSingleton concordatTraces(
            ObjectProvider<CallObserver> observers,
            ObjectProvider<ObservationRegistry> registries,
            ObjectProvider<Node> nodes,
            ObjectProvider<ConcordatClient> clients) {
        return () -> {
            ObservationRegistry registry = registries.getIfUnique();
            CallObserver offered = observers.getIfUnique();
            if (offered == null && registry != null) {
                offered = new CallTraces(registry);
            }
            if (offered != null) {
                CallObserver observer = new FallbackObserver(offered);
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
