package io.concordat.engine.internal.order.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Membership;
import io.concordat.config.Membership.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members agree on a bundle only if its key may send it, whichever member proposes it. */
class EnrolledKeysTest {
    private static final Bytes ANY = Bytes.wrap(new byte[16]);
    private static final Bytes CLIENT = Hash.of(Bytes.utf8("client")).bytes();
    private static final Bytes ADMIN = Hash.of(Bytes.utf8("admin")).bytes();
    private static final Bytes OTHER = Hash.of(Bytes.utf8("other")).bytes();

    private final EnrolledKeys enrolled = new EnrolledKeys(
            new Membership(0, List.of(new Member(1, Hash.ZERO.bytes())), List.of(CLIENT, ADMIN), List.of(ADMIN)), null);

    @Test
    void X7_onlyAnAdministratorEndsOthersSessions() {
        assertThat(enrolled.maySend(Bundle.end(from(CLIENT), 0, ANY, header -> Bytes.EMPTY)))
                .isFalse();
        assertThat(enrolled.maySend(Bundle.end(from(ADMIN), 0, ANY, header -> Bytes.EMPTY)))
                .isTrue();
        assertThat(enrolled.maySend(Bundle.close(from(CLIENT), header -> Bytes.EMPTY)))
                .isTrue();
        assertThat(enrolled.maySend(Bundle.close(from(OTHER), header -> Bytes.EMPTY)))
                .isFalse();
    }

    private static Bundle.Identity from(Bytes key) {
        return new Bundle.Identity(ANY, 0, ANY, key);
    }
}
