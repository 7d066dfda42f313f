package io.concordat.cli.change;

import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.client.MemberAddress;
import io.concordat.files.HostAddress;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The address of a member that is added or moved. */
final class AddressOptions {
    private static final int PORTS_PER_NODE = 10;
    private static final int HIGHEST_BASE_PORT = 65_532;

    @Option(names = "--host", paramLabel = "H", description = "The member's host, or HOST:PORT.")
    private String host = "";

    @Option(
            names = "--base-port",
            paramLabel = "P",
            description = "The member's port for peers. Clients use P+1, HTTP uses P+2, and etcd clients use P+3.")
    private @Nullable Integer basePort;

    /** Throws for a port without a host. */
    boolean given() {
        if (host.isEmpty() && basePort != null) {
            throw CommandFailed.usage("--base-port needs a host", "--host H with it");
        }
        return !host.isEmpty();
    }

    /** @param usualPort for a host, if no port was given */
    MemberAddress address(ToIntFunction<String> usualPort) {
        HostAddress named = HostAddress.parse(host, -1);
        String doubt = HostAddress.doubt(host);
        if (doubt != null) {
            throw CommandFailed.usage("the host " + doubt, "");
        }
        if (named.port() >= 0 && basePort != null && named.port() != basePort) {
            throw CommandFailed.usage("two ports: " + named.port() + " and " + basePort, "HOST:PORT or --base-port");
        }
        int port = basePort != null ? basePort : named.port() >= 0 ? named.port() : usualPort.applyAsInt(named.host());
        if (port < 1 || port > HIGHEST_BASE_PORT) {
            throw CommandFailed.usage(
                    "base port " + port + " leaves no room for the node's other ports", "1 to " + HIGHEST_BASE_PORT);
        }
        return new MemberAddress(named.host(), port, port + 1);
    }

    /** On a host with members, the ports after all that were ever used there: a removed node may still run. */
    static int nextPort(String host, EpochHistory history) {
        List<ClusterMember> members = history.roster().members();
        if (members.stream().noneMatch(member -> member.host().equalsIgnoreCase(host))) {
            return members.get(0).peerPort();
        }
        return PORTS_PER_NODE
                + LongStream.rangeClosed(0, history.epoch())
                        .boxed()
                        .flatMap(epoch -> history.roster(epoch).members().stream())
                        .filter(member -> member.host().equalsIgnoreCase(host))
                        .mapToInt(ClusterMember::peerPort)
                        .max()
                        .orElseThrow();
    }
}
