package io.concordat.services.internal.catalog;

import io.concordat.api.DumpReader;
import io.concordat.api.ServiceFront;
import io.concordat.api.ServiceProvider;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.platform.internal.Providers;
import io.concordat.services.Services;
import io.concordat.services.counter.CounterMessages;
import io.concordat.services.counter.state.Counters;
import io.concordat.services.internal.legacy.OldLockRules;
import io.concordat.services.internal.legacy.SecondRevisionLimiter;
import io.concordat.services.limiter.LimiterMessages;
import io.concordat.services.limiter.state.Limiters;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockMessages.LockLimits;
import io.concordat.services.lock.state.Locks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The services on the class path, which a group can mount by name. Thread-safe. */
public final class ServiceCatalog {
    private final TreeMap<String, ServiceProvider> providers = new TreeMap<>();
    private final Map<String, Map<String, ServiceProvider>> byVersion = new TreeMap<>();

    /** Throws {@link IllegalArgumentException} when two providers have the same name, or one has none. */
    public ServiceCatalog(Iterable<ServiceProvider> found) {
        for (ServiceProvider provider : found) {
            String name = ask(provider, "name", provider::name);
            ServiceProvider other = providers.putIfAbsent(name, provider);
            if (other != null) {
                throw new IllegalArgumentException("service " + name + " is on the class path twice: from "
                        + location(other) + " and " + location(provider));
            }
        }
    }

    public static ServiceCatalog onClassPath() {
        return new ServiceCatalog(
                Providers.find(ServiceCatalog.class, from -> ServiceLoader.load(ServiceProvider.class, from)));
    }

    private static <T> T ask(ServiceProvider provider, String method, Supplier<T> call) {
        try {
            return Objects.requireNonNull(call.get(), "it returned null");
        } catch (Exception | AssertionError e) {
            throw new IllegalArgumentException(method + "() of " + location(provider) + " failed: " + e, e);
        }
    }

    private static String location(ServiceProvider provider) {
        var source = provider.getClass().getProtectionDomain().getCodeSource();
        String name = provider.getClass().getName();
        return source == null ? name : name + " in " + source.getLocation();
    }

    public Services mount(List<String> names, Limits limits) {
        return mount(names, limits, Settings.NONE);
    }

    /**
     * A new state machine with these services. Throws {@link IllegalArgumentException} for an unknown name or a setting
     * that a service cannot use, and when a provider fails.
     */
    public Services mount(List<String> names, Limits limits, Settings settings) {
        TreeMap<String, StateMachine> machines = new TreeMap<>();
        for (String name : names) {
            ServiceProvider provider = provider(name);
            machines.put(name, ask(provider, "create", () -> provider.create(limits, settings)));
        }
        return new Services(machines);
    }

    /** As {@link #mount(List, Limits, Settings)}, with one of {@link #versions(String)} for each name. */
    public Services mount(List<String> names, List<String> versions, Limits limits, Settings settings) {
        TreeMap<String, StateMachine> machines = new TreeMap<>();
        for (int i = 0; i < names.size(); i++) {
            ServiceProvider provider = offered(names.get(i)).get(versions.get(i));
            if (provider == null) {
                throw new IllegalArgumentException("no version " + versions.get(i) + " of service " + names.get(i));
            }
            machines.put(names.get(i), ask(provider, "create", () -> provider.create(limits, settings)));
        }
        return new Services(machines);
    }

    /** The versions of a service, oldest first. Throws as {@link #mount(List, Limits, Settings)}. */
    public List<String> versions(String name) {
        return List.copyOf(offered(name).keySet());
    }

    /** The versions of all services whose providers work. */
    public SortedMap<String, List<String>> versions() {
        SortedMap<String, List<String>> all = new TreeMap<>();
        for (String name : providers.keySet()) {
            try {
                all.put(name, versions(name));
            } catch (IllegalArgumentException | LinkageError e) {
                all.remove(name); // mounting it names the cause
            }
        }
        return all;
    }

    /** Without settings, because the version of a machine may name those that change its results. */
    private synchronized Map<String, ServiceProvider> offered(String name) {
        Map<String, ServiceProvider> known = byVersion.get(name);
        if (known != null) {
            return known;
        }
        ServiceProvider newest = provider(name);
        List<ServiceProvider> all = new ArrayList<>(ask(newest, "olderVersions", newest::olderVersions));
        all.add(newest);
        Map<String, ServiceProvider> found = new LinkedHashMap<>();
        for (ServiceProvider provider : all) {
            StateMachine machine = ask(provider, "create", () -> provider.create(Limits.DEFAULTS, Settings.NONE));
            String version = ask(provider, "version", machine::version);
            if (found.put(version, provider) != null) {
                throw new IllegalArgumentException(location(newest) + " offers version " + version + " twice");
            }
        }
        byVersion.put(name, found);
        return found;
    }

    private ServiceProvider provider(String name) {
        ServiceProvider provider = providers.get(name);
        if (provider == null) {
            throw new IllegalArgumentException(
                    "no service \"" + name + "\" on the class path; there are " + providers.keySet()
                            + ". A merged jar must merge META-INF/services,"
                            + " as Shade's ServicesResourceTransformer does");
        }
        return provider;
    }

    /** As {@link ServiceProvider#dumpReader}, by the names of the services that have one. */
    public SortedMap<String, DumpReader> dumpReaders() {
        SortedMap<String, DumpReader> readers = new TreeMap<>();
        providers.forEach((name, provider) ->
                ask(provider, "dumpReader", provider::dumpReader).ifPresent(reader -> readers.put(name, reader)));
        return readers;
    }

    /** As {@link ServiceProvider#front}; empty for an unknown name. */
    public Optional<ServiceFront> front(String name) {
        ServiceProvider provider = providers.get(name);
        return provider == null ? Optional.empty() : ask(provider, "front", provider::front);
    }

    public static final class CounterProvider implements ServiceProvider {
        @Override
        public String name() {
            return CounterMessages.SERVICE;
        }

        @Override
        public StateMachine create(Limits limits) {
            return new Counters(limits.nameBytes());
        }
    }

    public static final class LockProvider implements ServiceProvider {
        @Override
        public String name() {
            return LockMessages.SERVICE;
        }

        @Override
        public StateMachine create(Limits limits) {
            return new Locks(LockLimits.DEFAULTS.withNameBytes(limits.nameBytes()), OldLockRules::orPresent);
        }
    }

    public static final class LimiterProvider implements ServiceProvider {
        @Override
        public String name() {
            return LimiterMessages.SERVICE;
        }

        @Override
        public StateMachine create(Limits limits) {
            return create(limits, Settings.NONE);
        }

        @Override
        public StateMachine create(Limits limits, Settings settings) {
            String keys = settings.text("limiter.keys", "");
            return new Limiters(
                    limits.nameBytes(),
                    Stream.of(keys.split(","))
                            .map(String::strip)
                            .filter(key -> !key.isEmpty())
                            .map(Bytes::fromHex)
                            .collect(Collectors.toCollection(TreeSet::new)),
                    SecondRevisionLimiter::orPresent);
        }
    }
}
