package io.concordat.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.node.internal.process.PortAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which connections a node in a namespace of its own can make. */
@Tag("slow")
@Tag("root")
class NamespacesTest {
    @Test
    void packetsOnACutLinkAreDroppedUntilItIsRestored() throws IOException {
        Assumptions.assumeTrue(Namespaces.missing(new HostCapabilities()).isEmpty(), "needs root and ip");
        int port = PortAllocator.freeRun(1);
        try (Namespaces spaces = Namespaces.make(3, port);
                ServerSocket second = listen(spaces, 2);
                ServerSocket third = listen(spaces, 3)) {
            List<String> mounts = new ArrayList<>(spaces.inside(1));
            mounts.addAll(List.of("readlink", "/proc/self/ns/mnt"));
            assertThat(HostCapabilities.run(mounts))
                    .as("a node shares the run's mounts, or it would hold on to disks whose power was cut")
                    .isEqualTo(HostCapabilities.run("readlink", "/proc/self/ns/mnt"));
            connect(spaces, second);
            spaces.cut(1, 2);
            spaces.cut(1, 2);
            assertThatThrownBy(() -> connect(spaces, second)).isInstanceOf(IOException.class);
            connect(spaces, third);
            spaces.cut(3, 1);
            connect(spaces, third);
            spaces.restore();
            connect(spaces, second);
        }
        assertThat(HostCapabilities.run("ip", "netns", "list")).doesNotContain("cj" + port);
        assertThat(HostCapabilities.run("ip", "-o", "link")).doesNotContain("cj" + port);
    }

    private static ServerSocket listen(Namespaces spaces, int node) throws IOException {
        return new ServerSocket(0, 10, InetAddress.getByName(spaces.listenAddress(node)));
    }

    /** Node 1 connects and sends a line; throws when it cannot. */
    private static void connect(Namespaces spaces, ServerSocket server) throws IOException {
        String to = server.getInetAddress().getHostAddress() + "/" + server.getLocalPort();
        List<String> command = new ArrayList<>(spaces.inside(1));
        command.addAll(List.of("bash", "-c", "echo word > /dev/tcp/" + to));
        HostCapabilities.run(command);
        try (Socket accepted = server.accept()) {
            assertThat(accepted.getInputStream().readAllBytes()).asString().isEqualTo("word\n");
        }
    }
}
