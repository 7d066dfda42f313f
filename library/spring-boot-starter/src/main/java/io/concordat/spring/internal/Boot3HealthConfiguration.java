package io.concordat.spring.internal;

import io.concordat.api.Node;
import io.concordat.remote.ConcordatClient;
import java.util.List;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/** The health indicator "concordat" under Spring Boot 3. */
@AutoConfiguration(after = ConcordatAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@Conditional(OnEnabledHealth.class)
final class Boot3HealthConfiguration {
    @Bean
    @Conditional(OnMemberOrClient.class)
    @ConditionalOnMissingBean(name = "concordatHealthIndicator")
    HealthIndicator concordatHealthIndicator(List<Node> nodes, List<ConcordatClient> clients) {
        return () -> {
            HealthReport report = HealthReport.of(nodes, clients);
            return Health.status(report.status()).withDetails(report.details()).build();
        };
    }
}
