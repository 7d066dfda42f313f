package io.concordat.spring.internal;

import io.concordat.api.Node;
import io.concordat.files.TlsSettings;
import io.concordat.remote.ClientBuilder;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Provides the client. A member of a cluster gets one too, for locks, counters and rate limits. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({MemberProperties.class, ClientProperties.class})
public final class ClientConfiguration {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** It depends on the nodes so that it is closed first: it releases its locks while the member still votes. */
    @Bean
    @ConditionalOnMissingBean(value = ConcordatClient.class, name = "concordatClient")
    @Conditional(Configured.class)
    ConcordatClient concordatClient(
            ClientProperties client, MemberProperties member, List<Node> unusedNodes, Environment environment) {
        ClientBuilder builder = source(client, member).timeout(Objects.requireNonNullElse(client.timeout(), TIMEOUT));
        settings(client, member, environment).forEach(builder::set);
        return builder.connect();
    }

    private static ClientBuilder source(ClientProperties client, MemberProperties member) {
        List<String> peers = client.peers();
        String secret = client.secretFile();
        if (peers != null && secret != null) {
            return ClientBuilder.peers(
                    String.join(",", peers), PropertyPaths.of("concordat.client.secret-file", secret));
        }
        String file = client.file();
        String clusterFile = client.clusterFile();
        Path identity =
                file == null ? member.home().resolve("client.toml") : PropertyPaths.of("concordat.client.file", file);
        Path cluster = clusterFile == null
                ? identity.resolveSibling("cluster.toml")
                : PropertyPaths.of("concordat.client.cluster-file", clusterFile);
        return ClientBuilder.files(identity, cluster);
    }

    /** The client of a member has the member's certificates, unless it has settings of its own. */
    private static Map<String, String> settings(
            ClientProperties client, MemberProperties member, Environment environment) {
        Map<String, String> byKey = new LinkedHashMap<>();
        client.settings().forEach((spelling, value) -> byKey.putIfAbsent(MemberProperties.key(spelling), value));
        boolean ofMember = client.file() == null && client.peers() == null;
        return byKey.isEmpty() && ofMember
                ? TlsSettings.of(member.settingsByKey(environment), member.home())
                        .values()
                : byKey;
    }

    static final class Configured implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata bean) {
            return in(context.getEnvironment());
        }

        static boolean in(Environment properties) {
            String mode = properties.getProperty("concordat.member.mode", "cluster");
            return properties.containsProperty("concordat.client.file")
                    || properties.containsProperty("concordat.client.peers")
                    || properties.containsProperty("concordat.client.peers[0]")
                    || (properties.containsProperty("concordat.member.directory")
                            && mode.strip().equalsIgnoreCase("cluster"));
        }
    }
}
