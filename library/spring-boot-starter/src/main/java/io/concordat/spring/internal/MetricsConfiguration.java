package io.concordat.spring.internal;

import io.concordat.api.Node;
import io.concordat.node.NodeMetrics;
import io.concordat.remote.ConcordatClient;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/** Actuator binds these to its registries. No signature names a type of the node, which a client may exclude. */
@AutoConfiguration(after = ConcordatAutoConfiguration.class)
@ConditionalOnClass(MeterBinder.class)
final class MetricsConfiguration {
    @Bean
    @ConditionalOnSingleCandidate(Node.class)
    @ConditionalOnMissingBean(type = "io.concordat.node.NodeMetrics", name = "concordatNodeMetrics")
    MeterBinder concordatNodeMetrics(Node node) {
        return new NodeMetrics(node);
    }

    @Bean
    @ConditionalOnSingleCandidate(ConcordatClient.class)
    @ConditionalOnMissingBean(value = Node.class, name = "concordatClientMetrics")
    MeterBinder concordatClientMetrics(ConcordatClient client) {
        return new ClientMetrics(client);
    }
}
