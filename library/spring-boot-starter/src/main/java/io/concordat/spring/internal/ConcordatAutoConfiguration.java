package io.concordat.spring.internal;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Import;

/**
 * Provides a {@link io.concordat.api.Node} for {@code concordat.member.*}, and a {@link
 * io.concordat.remote.ConcordatClient} for {@code concordat.client.*} or for the member's cluster. Without these
 * properties, or with {@code concordat.enabled=false}, it does nothing.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@Import({MemberConfiguration.class, ClientConfiguration.class, ShutdownOrder.class, UnusedProperties.class})
public final class ConcordatAutoConfiguration {}
