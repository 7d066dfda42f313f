package io.concordat.api;

import io.concordat.config.Limits;
import io.concordat.config.Settings;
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

    /** Creates what runs beside the machines of one group on one node; empty if the service has no such part. */
    default Optional<ServiceFront> front() {
        return Optional.empty();
    }
}
