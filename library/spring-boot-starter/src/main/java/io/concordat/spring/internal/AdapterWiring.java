package io.concordat.spring.internal;

import java.lang.reflect.Executable;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Fits an adapter of the starter among the application's own beans of the same contract. Such a bean replaces the
 * adapter, unless it wraps it, as a {@code KeepAliveLockProvider} does. A wrapper is recognized by the parameters of
 * its {@code @Bean} method or constructor.
 *
 * <p>As a condition, this matches if a wrapper needs the adapter. As a post-processor, it makes a single wrapper the
 * primary bean; {@code @Fallback} on the adapter would need Spring 6.2.
 */
abstract class AdapterWiring implements Condition, BeanFactoryPostProcessor {
    private final Class<?> contract;
    private final Class<?> adapter;

    <T> AdapterWiring(Class<T> contract, Class<? extends T> adapter) {
        this.contract = contract;
        this.adapter = adapter;
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        ConfigurableListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
        List<String> own = namesOf(contract, beans);
        // Next to a provider of another kind, a parameter with the type of an interface means that provider.
        return !own.isEmpty()
                && namesOf(adapter, beans).isEmpty()
                && (own.stream().allMatch(name -> wraps(name, beans))
                        || own.stream().flatMap(name -> parameters(name, beans)).anyMatch(adapter::equals));
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        List<String> adapters = namesOf(adapter, beans);
        List<String> others = namesOf(contract, beans).stream()
                .filter(name -> !adapters.contains(name))
                .toList();
        boolean chosen = adapters.stream()
                .filter(beans::containsBeanDefinition)
                .anyMatch(name -> beans.getBeanDefinition(name).isPrimary());
        if (!adapters.isEmpty() && !chosen && others.size() == 1 && wraps(others.get(0), beans)) {
            beans.getBeanDefinition(others.get(0)).setPrimary(true);
        }
    }

    private boolean wraps(String name, ConfigurableListableBeanFactory beans) {
        return parameters(name, beans)
                .anyMatch(type -> contract.isAssignableFrom(type) && type.isAssignableFrom(adapter));
    }

    private static List<String> namesOf(Class<?> type, ConfigurableListableBeanFactory beans) {
        return List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false));
    }

    private static Stream<Class<?>> parameters(String name, ConfigurableListableBeanFactory beans) {
        // Asking for the type also resolves the factory method.
        Class<?> type = beans.getType(name, false);
        if (type == null || !beans.containsBeanDefinition(name)) {
            return Stream.empty();
        }
        Executable factory = beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition merged
                ? merged.getResolvedFactoryMethod()
                : null;
        Stream<Executable> creators = factory != null ? Stream.of(factory) : Stream.of(type.getDeclaredConstructors());
        return creators.flatMap(creator -> Stream.of(creator.getParameterTypes()));
    }
}
