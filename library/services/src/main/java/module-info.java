/** Counters, locks, elections and rate limits, with their clients. */
@SuppressWarnings("module") // the modules after "to" are built later
module io.concordat.services {
    requires transitive io.concordat.client;
    requires org.slf4j;

    exports io.concordat.services;
    exports io.concordat.services.counter;
    exports io.concordat.services.limiter;
    exports io.concordat.services.lock;
    exports io.concordat.services.internal.catalog to
            io.concordat.node,
            io.concordat.simulation;
    exports io.concordat.services.limiter.internal to
            io.concordat.etcd,
            io.concordat.simulation;

    uses io.concordat.api.ServiceProvider;

    provides io.concordat.api.ServiceProvider with
            io.concordat.services.internal.catalog.ServiceCatalog.CounterProvider,
            io.concordat.services.internal.catalog.ServiceCatalog.LockProvider,
            io.concordat.services.internal.catalog.ServiceCatalog.LimiterProvider;
}
