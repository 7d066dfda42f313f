package io.concordat.spring.internal;

import io.concordat.spring.ConcordatLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;

/** For the application's own beans of the type {@link LockProvider}. */
final class LockProviderWiring extends AdapterWiring {
    LockProviderWiring() {
        super(LockProvider.class, ConcordatLockProvider.class);
    }
}
