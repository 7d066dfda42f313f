package io.concordat.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rights as a part of the configuration. */
class ClientRightsTest {
    private static final EnrolledClient ADMIN = new EnrolledClient("ops", key("ops"), true);
    private static final EnrolledClient SHOP = new EnrolledClient("shop", key("shop"), false);
    private static final List<Right> RIGHTS = List.of(Right.read("*", ""), Right.write("main", "counter/é"));

    private final Configuration first = Configuration.first(
            new Roster("raft", List.of(new ClusterMember(1, key("node"), true, "", 0, 0, ""))),
            List.of(ADMIN, SHOP),
            List.of(new GroupDefinition(0, "main", List.of("counter"), List.of("2"), 0)),
            Settings.NONE,
            Revisions.NEWEST);
    private final Configuration restricted = first.next().withRights(SHOP.key(), RIGHTS);

    private static Bytes key(String name) {
        return Hash.of(Bytes.utf8(name)).bytes();
    }

    @Test
    void rightsOutlastEveryOtherChangeAndTheEncoding() throws MalformedException {
        Configuration later = restricted
                .next()
                .withSettings(Settings.NONE)
                .withProtocol("pbft")
                .withRevision(Revisions.NEWEST)
                .withGroup(new GroupDefinition(1, "own", List.of(), List.of("1"), 2))
                .withClients(List.of(ADMIN, new EnrolledClient("renamed", SHOP.key(), false)));
        Configuration decoded = Configuration.decode(later.encode());
        assertThat(decoded.rights(SHOP.key())).contains(RIGHTS);
        assertThat(decoded.settings()).isEqualTo(Settings.NONE);
        assertThat(restricted.withoutRestriction(SHOP.key())).isEqualTo(first.next());
        assertThat(restricted.withClients(List.of(ADMIN)))
                .isEqualTo(first.next().withClients(List.of(ADMIN)));
    }

    @Test
    void noSettingCanChangeTheRights() {
        assertThatThrownBy(() -> restricted.withSetting("clients.rights", "")).hasMessageContaining("is no setting");
    }

    @Test
    void rightsWaitForTheUpgrade() {
        assertThat(ChangeRules.violation(first, restricted)).isNull();
        assertThat(ChangeRules.violation(first.withRevision(3), restricted.withRevision(3)))
                .contains("`concordat upgrade`");
    }

    @Test
    void anAdministratorAndARightThatCoversNoNameAreRefused() {
        assertThatThrownBy(() -> first.withRights(ADMIN.key(), RIGHTS)).hasMessageContaining("no administrator");
        assertThatThrownBy(() -> first.withRights(SHOP.key(), List.of(Right.read("main", "shop/"))))
                .hasMessageContaining("[counter/]");
        assertThatThrownBy(() -> first.withRights(SHOP.key(), List.of(Right.read("mian", ""))))
                .hasMessageContaining("no group 'mian'");
    }
}
