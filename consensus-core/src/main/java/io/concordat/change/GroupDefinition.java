package io.concordat.change;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.List;

/**
 * One replicated state machine of the cluster.
 *
 * @param id its number on the wire; group 0 decides changes
 * @param services the mounted services; empty if a program brings the machine
 * @param versions the versions of the services in their order, or the one version of the program's machine
 * @param since the epoch in which the group began
 */
public record GroupDefinition(int id, String name, List<String> services, List<String> versions, long since) {
    public GroupDefinition {
        services = List.copyOf(services);
        versions = List.copyOf(versions);
        Fields.requireText("the name of a group", name);
        services.forEach(service -> Fields.requireText("the name of a service", service));
        if (since < 0 || versions.size() != Math.max(1, services.size())) {
            throw new IllegalArgumentException("group " + id + " '" + name + "' since epoch " + since
                    + " with the services " + services + " in the versions " + versions);
        }
    }

    public GroupDefinition with(List<String> otherServices, List<String> otherVersions) {
        return new GroupDefinition(id, name, otherServices, otherVersions, since);
    }

    void encode(ByteWriter out) {
        out.u32(id)
                .sized(Bytes.utf8(name))
                .list(services, Fields::write)
                .list(versions, Fields::write)
                .u64(since);
    }

    static GroupDefinition decode(ByteReader in) throws MalformedException {
        return new GroupDefinition(
                in.u32(), Fields.text(in), in.list(4, Fields::text), in.list(4, Fields::text), in.u64());
    }
}
