package io.concordat.simulation.internal.restore;

import io.concordat.api.StateMachine;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.crypto.Verifier;
import io.concordat.engine.internal.host.restore.LogReplay;
import io.concordat.pbft.PbftFactory;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.internal.catalog.ServiceCatalog.CounterProvider;
import io.concordat.services.internal.catalog.ServiceCatalog.LockProvider;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** What the members of a {@link Generation} run: the built-in counters and locks. */
record ServiceCode(Configuration first, int self, Verifier verifier) implements LogReplay.Code {
    static final String SESSION_LIFE = "limits.session-life-seconds";
    static final ServiceCatalog CATALOG = new ServiceCatalog(List.of(new CounterProvider(), new LockProvider()));

    static GroupDefinition group(int id, List<String> services, long since) {
        List<String> versions =
                services.stream().map(name -> CATALOG.versions(name).get(0)).toList();
        return new GroupDefinition(id, id == 0 ? "main" : "group-" + id, services, versions, since);
    }

    static ProtocolFactory protocol(Configuration configuration) {
        return configuration.roster().byzantine() ? new PbftFactory() : new RaftFactory();
    }

    @Override
    public Limits limits(Settings agreed) {
        int usual = SimulationPlan.LIMITS_OF_INIT.sessionLifeSeconds();
        return SimulationPlan.LIMITS_OF_INIT.with(
                Map.of("sessionLifeSeconds", (int) agreed.number(SESSION_LIFE, usual, 1, usual)));
    }

    @Override
    public Supplier<StateMachine> machines(GroupDefinition group, Configuration configuration) {
        Settings agreed = configuration.settings();
        return () -> CATALOG.mount(group.services(), group.versions(), limits(agreed), agreed);
    }
}
