package io.concordat.node.internal.member;

import io.concordat.change.Configuration;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.text.internal.Logs;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Tells programs of new epochs. A listener may block: it delays only its own later calls. Thread-safe. */
final class ConfigurationListeners {
    private static final Logger LOG = Logs.of(ConfigurationListeners.class);

    private final Supplier<Configuration> present;
    private final List<Subscription> all = new CopyOnWriteArrayList<>();

    ConfigurationListeners(Supplier<Configuration> present) {
        this.present = present;
    }

    AutoCloseable add(Consumer<Configuration> listener) {
        Subscription subscription = new Subscription(listener, present.get().epoch());
        all.add(subscription);
        return () -> all.remove(subscription);
    }

    void changed() {
        for (Subscription each : all) {
            if (each.scheduled.compareAndSet(false, true)) {
                ChangeFeed.LISTENERS.execute(each::deliver);
            }
        }
    }

    private final class Subscription {
        private final Consumer<Configuration> listener;
        private final AtomicBoolean scheduled = new AtomicBoolean();
        private long delivered;

        Subscription(Consumer<Configuration> listener, long delivered) {
            this.listener = listener;
            this.delivered = delivered;
        }

        synchronized void deliver() {
            scheduled.set(false);
            Configuration now = present.get();
            if (now.epoch() > delivered && all.contains(this)) {
                delivered = now.epoch();
                try {
                    listener.accept(now);
                } catch (RuntimeException | Error e) {
                    LOG.error("A configuration listener has thrown an exception. It still gets later changes.", e);
                }
            }
        }
    }
}
