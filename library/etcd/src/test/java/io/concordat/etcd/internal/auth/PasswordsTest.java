package io.concordat.etcd.internal.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Test;

/** Hashes that only a snapshot of etcd can contain. */
class PasswordsTest {
    private static final String LONG = "p".repeat(80);
    private static final String HASH = OpenBSDBCrypt.generate("2a", LONG.getBytes(UTF_8), new byte[16], 4);

    private final Passwords passwords = new Passwords(new HashQueue((task, pause) -> task.run(), () -> 0), null);

    private static StoredUser user(String hash) {
        return StoredUser.newBuilder()
                .setName("shop")
                .setHash(ByteString.copyFromUtf8(hash))
                .build();
    }

    @Test
    void aLongPasswordThatEtcdHasAcceptedStillLogsIn() {
        assertThat(passwords.check(user(HASH), LONG).join()).isTrue();
        assertThat(passwords.check(user(HASH), "p".repeat(71) + "x".repeat(9)).join())
                .isFalse();
    }

    @Test
    void aHashThatIsTooSlowToCheckIsNotCalledAWrongPassword() {
        assertThatThrownBy(() -> passwords.check(user(HASH.replace("$04$", "$20$")), LONG))
                .hasMessageContainingAll("cost", "etcdctl user passwd");
        assertThat(passwords.check(user(""), LONG).join()).isFalse();
    }
}
