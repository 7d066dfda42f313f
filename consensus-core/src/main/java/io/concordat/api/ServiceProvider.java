package io.concordat.api;

import io.concordat.config.Limits;
import io.concordat.config.Settings;
import java.util.List;
import java.util.Optional;

/**
 * Makes a service available by name ({@code services = ["counter"]} in cluster.toml). Found through {@link
 * java.util.ServiceLoader}; thread-safe.
 */
public interface ServiceProvider {
    /** At most 255 bytes of UTF-8; unique among the providers of a node. */
    String name();

    /** Creates a new machine for one group and one start of its replica. */
    StateMachine create(Limits limits);

    /** As {@link #create(Limits)}, with the settings on which all members agree. */
    default StateMachine create(Limits limits, Settings settings) {
        return create(limits);
    }

    /**
     * The providers of earlier versions of this service, oldest first. A cluster runs its present version until an
     * administrator upgrades it; a new cluster begins with the oldest. Versions are told apart by {@link
     * StateMachine#version} under the default limits and settings.
     */
    default List<ServiceProvider> olderVersions() {
        return List.of();
    }

    /** Reads files of this service's data for {@code concordat restore}; empty if the service has none. */
    default Optional<DumpReader> dumpReader() {
        return Optional.empty();
    }

    /** Creates what runs beside the machines of one group on one node; empty if the service has no such part. */
    default Optional<ServiceFront> front() {
        return Optional.empty();
    }
}
