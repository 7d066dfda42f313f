package io.concordat.node.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.node.internal.process.PortAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AddressTrialTest {
    /** Reserved for documentation, so no machine has it. The trial sends nothing there. */
    private static final String ELSEWHERE = "203.0.113.1";

    private final int port = PortAllocator.freeRun(20);

    private static ClusterMember at(String host, int port) {
        return new ClusterMember(1, Bytes.wrap(new byte[32]), true, host, port, port + 1, "");
    }

    private static void assertRefused(AddressTrial trial, ClusterMember moved, ErrorCode code) {
        assertThatThrownBy(() -> trial.require(moved))
                .isInstanceOfSatisfying(
                        StartRefused.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void aNodeDoesNotCountOnAnAddressThatTheOthersMayNotReach() {
        Settings everywhere = Settings.of(Map.of("listen", "0.0.0.0"));
        assertRefused(new AddressTrial(at("127.0.0.1", port), Settings.NONE), at(ELSEWHERE, port), ErrorCode.NO_QUORUM);
        assertRefused(new AddressTrial(at("127.0.0.1", port), everywhere), at(ELSEWHERE, port), ErrorCode.NO_QUORUM);
        assertRefused(new AddressTrial(at(ELSEWHERE, port), everywhere), at("127.0.0.1", port), ErrorCode.NO_QUORUM);
        assertRefused(new AddressTrial(at(ELSEWHERE, port), everywhere), at("0.0.0.0", port), ErrorCode.NO_QUORUM);
        assertThatCode(() -> new AddressTrial(at(ELSEWHERE, port), everywhere).require(at(ELSEWHERE, port)))
                .as("it runs there already, behind a translated address")
                .doesNotThrowAnyException();
    }

    @Test
    void eachNewPortMustBeFreeButNotThoseThatTheNodeKeeps() throws IOException, StartRefused {
        AddressTrial trial = new AddressTrial(at("127.0.0.1", port), Settings.of(Map.of("http.enabled", "true")));
        InetAddress host = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        for (int offset = 0; offset < 3; offset++) {
            try (ServerSocket other = new ServerSocket(port + 10 + offset, 1, host)) {
                assertRefused(trial, at("127.0.0.1", other.getLocalPort() - offset), ErrorCode.USAGE);
            }
        }
        try (ServerSocket own = new ServerSocket(port, 1, host)) {
            trial.require(at("localhost", own.getLocalPort()));
            trial.require(at("127.0.0.1", port + 10));
        }
    }
}
