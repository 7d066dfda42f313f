package io.concordat.services.lock;

import io.concordat.api.ServiceProvider;
import io.concordat.api.StateMachine;
import io.concordat.config.Limits;
import io.concordat.services.ServiceCatalog;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.services.ServiceCatalog.LockProvider}
 */
@Deprecated
public final class LockProvider implements ServiceProvider {
    public static final String NAME = ServiceCatalog.LockProvider.NAME;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public StateMachine create(Limits limits) {
        return new ServiceCatalog.LockProvider().create(limits);
    }
}
