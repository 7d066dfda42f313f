package io.concordat.spring.internal;

import io.concordat.spring.ConcordatLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

/** For the application's own beans of the type {@link LockRegistry}. */
final class LockRegistryWiring extends AdapterWiring {
    LockRegistryWiring() {
        super(LockRegistry.class, ConcordatLockRegistry.class);
    }
}
