package io.concordat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.remote.internal.forming.Peer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerListsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=h1:7400,b=h2:7400,",
                "a=h1:7400 b=h2:7400",
                "\ufeffa = h1:7400\r\nb = H2\r\n\r\n",
                "a=h1;\u00a0b=h2:7400"
            })
    void aListMayBeWrittenAsPeopleWriteLists(String list) {
        assertThat(Peer.parseList(list)).hasToString("[a=h1:7400, b=h2:7400]");
    }

    @Test
    void aNewMemberNeedsAnAddressWithOneMeaning() {
        assertThatThrownBy(() -> Peer.requireMeant("a=h1,b=fd00::1:7400")).hasMessageContaining("[fd00::1]:7400");
        assertThatThrownBy(() -> Peer.requireMeant("a=0.0.0.0:7400")).hasMessageContaining("listen=0.0.0.0");
        assertThatThrownBy(() -> Peer.requireMeant("a=[::]:7400")).hasMessageContaining("names no machine");
        assertThatCode(() -> Peer.requireMeant("a=fd00::7400,b=[fd00::1:7400],c=[fd00::2]:7400,d=10.0.0.0"))
                .doesNotThrowAnyException();
        // A member that was formed with it still starts.
        assertThat(Peer.parseList("a=fd00::1:7400")).hasToString("[a=[fd00::1:7400]:7400]");
    }
}
