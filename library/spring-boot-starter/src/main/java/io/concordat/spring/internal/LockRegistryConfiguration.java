package io.concordat.spring.internal;

import io.concordat.remote.ConcordatClient;
import io.concordat.spring.ConcordatLockRegistry;
import java.util.Objects;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;
import org.springframework.integration.support.locks.LockRegistry;

/** Provides Spring Integration's locks. It comes last, so that the bean of another starter wins too. */
@AutoConfiguration(after = ConcordatAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnSingleCandidate(ConcordatClient.class)
@EnableConfigurationProperties(LockProperties.class)
final class LockRegistryConfiguration {
    @Bean
    @ConditionalOnMissingBean(value = LockRegistry.class, name = "concordatLockRegistry")
    ConcordatLockRegistry concordatLockRegistry(ConcordatClient client, LockProperties locks) {
        return new ConcordatLockRegistry(client, Objects.requireNonNullElse(locks.registryPrefix(), locks.prefix()));
    }

    @Bean
    @Conditional(LockRegistryWiring.class)
    ConcordatLockRegistry wrappedConcordatLockRegistry(ConcordatClient client, LockProperties locks) {
        return concordatLockRegistry(client, locks);
    }

    @Bean
    static LockRegistryWiring concordatLockRegistryWiring() {
        return new LockRegistryWiring();
    }
}
