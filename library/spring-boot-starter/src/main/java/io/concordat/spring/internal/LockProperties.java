package io.concordat.spring.internal;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** Described in {@code spring-configuration-metadata.json}. A misspelt name stops the start. */
@ConfigurationProperties(prefix = "concordat.locks", ignoreUnknownFields = false)
record LockProperties(@DefaultValue("") String prefix, @Nullable String registryPrefix) {}
