package io.concordat.spring.internal;

import io.concordat.api.Node;
import io.concordat.remote.ConcordatClient;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/** The health indicator "concordat" under Spring Boot 4. */
@AutoConfiguration(after = ConcordatAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@Conditional(OnEnabledHealth.class)
final class Boot4HealthConfiguration {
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
