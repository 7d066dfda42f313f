package io.concordat.spring.internal;

import io.concordat.api.Node;
import io.concordat.remote.ConcordatClient;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.task.TaskExecutor;
import org.springframework.scheduling.TaskScheduler;

/**
 * Closes clients and members after Spring's schedulers and executors, which may wait for their tasks. Such a task must
 * still release its lock, but nothing tells Spring that its scheduler needs Concordat. The dependency is registered
 * only at the shutdown, so that it does not change how the application starts.
 */
public final class ShutdownOrder implements ApplicationListener<ContextClosedEvent> {
    private final ConfigurableListableBeanFactory beans;

    ShutdownOrder(ConfigurableApplicationContext context) {
        this.beans = context.getBeanFactory();
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        for (String used : namesOf(ConcordatClient.class, Node.class)) {
            // An executor that a state machine uses must outlast the member.
            Set<String> needed = new HashSet<>();
            addDependencies(used, needed);
            namesOf(TaskScheduler.class, TaskExecutor.class).stream()
                    .filter(executor -> !needed.contains(executor))
                    .forEach(executor -> beans.registerDependentBean(used, executor));
        }
    }

    /** The beans are destroyed right after the event. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    private List<String> namesOf(Class<?>... types) {
        return Stream.of(types)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .toList();
    }

    private void addDependencies(String bean, Set<String> found) {
        for (String dependency : beans.getDependenciesForBean(bean)) {
            if (found.add(dependency)) {
                addDependencies(dependency, found);
            }
        }
    }
}
