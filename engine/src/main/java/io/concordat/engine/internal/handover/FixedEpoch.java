package io.concordat.engine.internal.handover;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.parts.Abilities;
import io.concordat.crypto.Signer;
import io.concordat.engine.HostSetup;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A node that stays in epoch 0, as those with other protocols or transports do. */
public final class FixedEpoch implements EpochHost {
    private final HostSetup setup;
    private final Configuration first;

    public FixedEpoch(HostSetup setup) {
        this.setup = setup;
        List<GroupDefinition> groups = setup.groups().stream()
                .map(group -> new GroupDefinition(group.id(), group.name(), List.of(), List.of(""), 0))
                .toList();
        this.first = Configuration.first(
                Roster.of(setup.protocol().name(), setup.genesis()),
                List.of(),
                groups,
                setup.settings(),
                abilities().revision());
    }

    @Override
    public Configuration first() {
        return first;
    }

    @Override
    public EpochHistory known() {
        return new EpochHistory(setup.cluster(), first.roster());
    }

    @Override
    public HostSetup setup(Configuration configuration) throws StartRefused {
        if (configuration.epoch() > 0) {
            throw new StartRefused(
                    ErrorCode.WRONG_CONFIGURATION,
                    "the log is in epoch " + configuration.epoch() + ", and this node can only run in epoch 0");
        }
        return setup;
    }

    @Override
    public @Nullable Signer signer(Bytes publicKey) {
        return setup.signer();
    }

    @Override
    public Abilities abilities() {
        return new Abilities(setup.epoch().revision(), new TreeMap<>(), new TreeMap<>());
    }

    @Override
    public Bytes newKey() throws IOException {
        throw new IOException("this node keeps its key");
    }

    @Override
    public void learned(EpochHistory history) {}

    @Override
    public boolean changes() {
        return false;
    }
}
