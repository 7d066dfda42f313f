package io.concordat.spring.internal;

import io.concordat.remote.ConcordatClient;
import io.concordat.spring.ConcordatLockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;

/** Provides ShedLock's locks. It comes last, so that the bean of another starter wins too. */
@AutoConfiguration(after = ConcordatAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(ExtensibleLockProvider.class)
@ConditionalOnSingleCandidate(ConcordatClient.class)
@EnableConfigurationProperties(LockProperties.class)
final class LockProviderConfiguration {
    @Bean
    @ConditionalOnMissingBean(value = LockProvider.class, name = "concordatLockProvider")
    ConcordatLockProvider concordatLockProvider(ConcordatClient client, LockProperties locks) {
        return new ConcordatLockProvider(client, locks.prefix());
    }

    @Bean
    @Conditional(LockProviderWiring.class)
    ConcordatLockProvider wrappedConcordatLockProvider(ConcordatClient client, LockProperties locks) {
        return concordatLockProvider(client, locks);
    }

    @Bean
    static LockProviderWiring concordatLockProviderWiring() {
        return new LockProviderWiring();
    }
}
