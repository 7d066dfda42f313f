package io.concordat.simulation.internal.byzantine;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.config.Settings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The contents of a configuration, as if it were a record. */
record ConfigurationContents(
        long epoch,
        int revision,
        int lastNode,
        Roster roster,
        List<EnrolledClient> clients,
        List<GroupDefinition> groups,
        Settings settings) {
    /** Format, epoch, revision and last node. */
    private static final int HEAD_BYTES = 17;

    static ConfigurationContents of(Configuration c) {
        return new ConfigurationContents(
                c.epoch(), c.revision(), c.lastNode(), c.roster(), c.clients(), c.groups(), c.settings());
    }

    /** Null if there is no such configuration. */
    @Nullable
    Configuration configuration() {
        try {
            Configuration plain = Configuration.first(roster, clients, groups, settings, revision);
            Bytes first = plain.encode();
            return Configuration.decode(new ByteWriter(first.length())
                    .u8(first.get(0))
                    .u64(epoch)
                    .u32(revision)
                    .u32(Math.max(lastNode, plain.lastNode())) // a member with a greater number raises it
                    .raw(first.slice(HEAD_BYTES, first.length() - HEAD_BYTES))
                    .toBytes());
        } catch (IllegalArgumentException | MalformedException e) {
            return null;
        }
    }
}
