package io.concordat.services.counter;

import io.concordat.api.ServiceProvider;
import io.concordat.api.StateMachine;
import io.concordat.config.Limits;
import io.concordat.services.ServiceCatalog;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.services.ServiceCatalog.CounterProvider}
 */
@Deprecated
public final class CounterProvider implements ServiceProvider {
    public static final String NAME = ServiceCatalog.CounterProvider.NAME;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public StateMachine create(Limits limits) {
        return new ServiceCatalog.CounterProvider().create(limits);
    }
}
