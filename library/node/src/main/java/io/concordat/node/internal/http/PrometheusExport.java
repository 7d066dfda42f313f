package io.concordat.node.internal.http;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.reflect.Method;
import java.util.function.Supplier;

/** A registry and its text for Prometheus, with the version of Micrometer that the program has. */
record PrometheusExport(MeterRegistry registry, Supplier<String> text) {
    /** The package before Micrometer 1.13, which Spring Boot 3.0 to 3.2 manage. */
    private static final String OLD_PACKAGE = "io.micrometer.prometheus.";

    static PrometheusExport create() {
        try {
            return Current.create();
        } catch (NoClassDefFoundError absent) {
            try {
                return old();
            } catch (ReflectiveOperationException e) {
                absent.addSuppressed(e);
                throw new IllegalStateException(
                        "http.enabled needs io.micrometer:micrometer-registry-prometheus 1.10 or newer", absent);
            }
        }
    }

    private static PrometheusExport old() throws ReflectiveOperationException {
        Class<?> config = Class.forName(OLD_PACKAGE + "PrometheusConfig");
        MeterRegistry registry = Class.forName(OLD_PACKAGE + "PrometheusMeterRegistry")
                .asSubclass(MeterRegistry.class)
                .getConstructor(config)
                .newInstance(config.getField("DEFAULT").get(null));
        Method scrape = registry.getClass().getMethod("scrape");
        return new PrometheusExport(registry, () -> {
            try {
                return String.valueOf(scrape.invoke(registry));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the metrics cannot be read", e);
            }
        });
    }

    /** A class of its own, because the verifier loads the types that it names. */
    private static final class Current {
        static PrometheusExport create() {
            PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            return new PrometheusExport(registry, registry::scrape);
        }
    }
}
