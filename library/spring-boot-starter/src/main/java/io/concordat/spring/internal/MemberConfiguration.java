package io.concordat.spring.internal;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.remote.ConcordatClient;
import io.concordat.spring.HostedMachine;
import io.concordat.spring.HostedType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Starts the member. Spring closes it after the web server and after the beans that use it. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({MemberProperties.class, ClientProperties.class})
public final class MemberConfiguration {
    /** Never lazy: the other members need this one, also before its first request. */
    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean(value = Node.class, name = "concordatNode")
    @Conditional(Configured.class)
    Node concordatNode(
            MemberProperties member,
            ClientProperties client,
            Map<String, HostedMachine> hosted,
            Map<String, StateMachine> machines,
            ConfigurableApplicationContext context)
            throws StartRefused {
        NodeBuilder builder =
                switch (member.mode()) {
                    case CLUSTER -> Concordat.node(member.home());
                    case SINGLE -> Concordat.node(member.home()).raft("single=localhost:0");
                    case IN_MEMORY -> Concordat.inMemory();
                };
        MachineBeans.host(builder, hosted, machines, context.getBeanFactory());
        Duration timeout = client.timeout();
        if (timeout != null) {
            builder.set("client.timeout", timeout.toMillis() + "ms");
        }
        member.settingsByKey(context.getEnvironment()).forEach(builder::set);
        return formed(builder.onFailure(breakLiveness(context)).start());
    }

    /** The client and the application's beans need the cluster's keys, so a member with peers waits for them here. */
    private static Node formed(Node node) throws StartRefused {
        try {
            node.id();
            return node;
        } catch (RuntimeException e) {
            node.close();
            throw e.getCause() instanceof StartRefused refused
                    ? refused
                    : new StartRefused(ErrorCode.NOT_READY, String.valueOf(e.getMessage()), e);
        }
    }

    /** An application that only hosts machines would otherwise look healthy while the cluster lacks its member. */
    @Bean
    SmartInitializingSingleton concordatUnhostedMachines(ListableBeanFactory beans) {
        return () -> {
            List<String> machines = names(beans, HostedMachine.class, HostedType.class, StateMachine.class);
            if (!machines.isEmpty()
                    && names(beans, Node.class, ConcordatClient.class).isEmpty()) {
                LogFactory.getLog(MemberConfiguration.class)
                        .warn("The beans " + machines + " are state machines, but no member is started. Set"
                                + " concordat.member.directory, or concordat.enabled=false if that is intended.");
            }
        };
    }

    /** Ahead-of-time processing decides at build time which beans exist, whatever the properties say later. */
    @Bean
    @Lazy(false)
    SmartInitializingSingleton concordatMissingBeans(ListableBeanFactory beans, Environment properties) {
        return () -> {
            boolean member = Configured.in(properties) && lacks(beans, Node.class);
            boolean client = ClientConfiguration.Configured.in(properties) && lacks(beans, ConcordatClient.class);
            if (member || client) {
                String name = member ? "concordatNode" : "concordatClient";
                if (beans.containsBean(name)) {
                    throw new IllegalStateException("The starter needs the bean name " + name
                            + ", which the application uses for another type. Rename that bean.");
                }
                throw new IllegalStateException("The properties ask for a " + (member ? "member" : "client")
                        + " of Concordat, but the application was built ahead of time without one. Set "
                        + (member ? "concordat.member.directory" : "concordat.client.file")
                        + " during that build too; its value may differ at run time.");
            }
        };
    }

    private static boolean lacks(ListableBeanFactory beans, Class<?> type) {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false).length == 0;
    }

    private static List<String> names(ListableBeanFactory beans, Class<?>... types) {
        return Stream.of(types)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
                .toList();
    }

    /** Only a restart repairs a failed node, and the liveness probe asks for one. */
    private static Consumer<String> breakLiveness(ConfigurableApplicationContext context) {
        AtomicReference<@Nullable String> failure = new AtomicReference<>();
        // Spring declares every application live near the end of its start, which erases an earlier failure.
        context.addApplicationListener(event -> {
            String reason = failure.get();
            if (reason != null && event instanceof ApplicationReadyEvent) {
                AvailabilityChangeEvent.publish(context, reason, LivenessState.BROKEN);
            }
        });
        return reason -> {
            failure.set(reason);
            AvailabilityChangeEvent.publish(context, reason, LivenessState.BROKEN);
        };
    }

    static final class Configured implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata bean) {
            return in(context.getEnvironment());
        }

        /** Peers count, so that a missing directory is reported. */
        static boolean in(Environment properties) {
            return Stream.of("directory", "mode", "peers", "peers[0]")
                    .map(name -> properties.getProperty("concordat.member." + name, "false"))
                    .anyMatch(value -> !value.equalsIgnoreCase("false"));
        }
    }
}
