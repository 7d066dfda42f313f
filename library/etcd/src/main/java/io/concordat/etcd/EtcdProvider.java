package io.concordat.etcd;

import io.concordat.api.DumpReader;
import io.concordat.api.ServiceFront;
import io.concordat.api.ServiceProvider;
import io.concordat.api.StateMachine;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.error.StartRefused;
import io.concordat.etcd.internal.EtcdSettings;
import io.concordat.etcd.internal.RunningEndpoint;
import io.concordat.etcd.internal.calls.AppliedViews;
import io.concordat.etcd.internal.snapshot.SnapshotReader;
import io.concordat.etcd.internal.state.EtcdStore;
import io.concordat.etcd.internal.state.legacy.ThirdRevisionRules;
import java.util.Optional;

/** The service {@code etcd}. A node whose group mounts it serves etcd's clients on its base port + 3. */
public final class EtcdProvider implements ServiceProvider {
    @Override
    public String name() {
        return EtcdStore.NAME;
    }

    @Override
    public StateMachine create(Limits limits) {
        return new EtcdStore(ThirdRevisionRules::orPresent);
    }

    @Override
    public StateMachine create(Limits limits, Settings settings) {
        EtcdSettings.checkAgreed(settings);
        return create(limits);
    }

    @Override
    public Optional<DumpReader> dumpReader() {
        return Optional.of(new SnapshotReader());
    }

    @Override
    public Optional<ServiceFront> front() {
        return Optional.of(new Front());
    }

    private static final class Front implements ServiceFront {
        private final AppliedViews views = new AppliedViews();

        @Override
        public void attach(StateMachine machine) {
            ((EtcdStore) machine).publishTo(views::publish);
        }

        @Override
        public void check(Context context) throws StartRefused {
            RunningEndpoint.check(context);
        }

        @Override
        public void checkMove(Context now, Context moved) throws StartRefused {
            RunningEndpoint.checkMove(now, moved);
        }

        @Override
        public AutoCloseable start(Context context) throws StartRefused {
            return RunningEndpoint.start(context, views, true);
        }
    }
}
