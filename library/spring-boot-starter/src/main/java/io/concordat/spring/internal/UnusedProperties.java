package io.concordat.spring.internal;

import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Warns of properties without an effect. They do not stop the start, because another profile may need them. */
@Lazy(false)
public final class UnusedProperties implements SmartInitializingSingleton {
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("concordat");

    private final Environment properties;
    private final boolean hasMember;
    private final boolean hasClient;
    private final boolean inMemory;

    UnusedProperties(Environment properties, MemberProperties member) {
        this.properties = properties;
        this.hasMember = MemberConfiguration.Configured.in(properties);
        this.hasClient = ClientConfiguration.Configured.in(properties);
        this.inMemory = member.mode() == MemberProperties.Mode.IN_MEMORY;
    }

    @Override
    public void afterSingletonsInstantiated() {
        SortedMap<String, String> reasons = new TreeMap<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(properties)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                // The library and the command line have environment variables and system properties of their own.
                boolean onlyForStarter = new UnboundElementsSourceFilter().apply(source);
                for (ConfigurationPropertyName name : names.filter(ROOT::isAncestorOf)) {
                    reasons.computeIfAbsent(name.toString(), same -> whyUnused(name, onlyForStarter));
                }
            }
        }
        reasons.forEach((name, why) -> LogFactory.getLog(UnusedProperties.class)
                .warn("The property " + name + " has no effect: " + why + "."));
    }

    private @Nullable String whyUnused(ConfigurationPropertyName name, boolean onlyForStarter) {
        if (inMemory && name.equals(ROOT.append("member.directory"))) {
            return "a member in memory stores nothing. Use concordat.member.mode=single to keep its data";
        }
        return switch (name.getElement(1, ConfigurationPropertyName.Form.UNIFORM)) {
            case "enabled", "locks" -> null;
            case "member" -> hasMember ? null : "a member needs concordat.member.directory";
            case "client" ->
                hasClient || name.equals(ROOT.append("client.timeout")) ? null : "a client needs concordat.client.file";
            default -> onlyForStarter ? "the starter reads only concordat.enabled, .member, .client and .locks" : null;
        };
    }
}
