package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochMembers;
import io.concordat.change.internal.MemberIdentity;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.etcd.internal.auth.MemberSeals;
import io.concordat.etcd.internal.auth.Tokens;
import io.concordat.etcd.internal.state.Accounts;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdStore;
import io.concordat.etcd.internal.state.MemberSeal;
import io.concordat.etcd.internal.state.StoreBuilder;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.state.legacy.ThirdRevisionRules;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import io.concordat.etcd.internal.wire.StoredAccounts.AccountChange;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredRole;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the store itself checks of users and roles, and the tokens that rest on its secret. */
class AccountsTest {
    private static final String DENIED = "PERMISSION_DENIED";
    private static final Signer FIRST = new Signer.Ed25519Signer(Bytes.utf8("1".repeat(32)));
    private static final Signer SECOND = new Signer.Ed25519Signer(Bytes.utf8("2".repeat(32)));
    private static final Signer STRANGER = new Signer.Ed25519Signer(Bytes.utf8("3".repeat(32)));
    private static final Bytes CLIENT_KEY = Bytes.utf8("c".repeat(32));
    private static final Bytes SEAL = MemberSeal.OF_CLIENT_KEY.make(FIRST, CLIENT_KEY);

    private final MerkleState state = new MerkleState();
    private EtcdStore store;
    private StoreView view;
    private long index;
    private int revision = Revisions.NEWEST;
    private List<Signer> members = List.of(FIRST, SECOND);

    private record Member(Configuration configuration, Signer memberSigner, Bytes clientKey)
            implements MemberIdentity {}

    private record Sent(Bytes bytes, long index, int revision, Bytes clientKey, Roster roster)
            implements Command, EpochMembers {
        @Override
        public boolean isMemberKey(Bytes key) {
            return EpochMembers.of(roster).isMemberKey(key);
        }

        @Override
        public Bytes session() {
            return Bytes.EMPTY;
        }

        @Override
        public long number() {
            return index;
        }

        @Override
        public long clusterNanos() {
            return 0;
        }

        @Override
        public void emit(Bytes session, Bytes event) {}
    }

    @BeforeEach
    void open() {
        store = new EtcdStore(ThirdRevisionRules::orPresent).publishTo(next -> view = next);
        store.open(state);
        store.settled(index, 0);
    }

    @Test
    void aSnapshotMayHavePermissionsThatOnlyOlderReleasesOfEtcdAccept() {
        new StoreBuilder(state, 1 << 20, ByteString.copyFrom(new byte[Accounts.SECRET_BYTES]))
                .role(Texts.parse(
                        StoredRole.getDefaultInstance(),
                        "name: 'old' permissions { range_end: 'b' } permissions { key: 'z' range_end: 'c' }"
                                + " permissions { } permissions { key: 'k' }"));
        open();
        assertThat(view.accounts().permissions("old"))
                .extracting(each ->
                        each.getKey().toStringUtf8() + ".." + each.getRangeEnd().toStringUtf8())
                .containsExactly("\0..b", "k..");
    }

    @Test
    void anImportedRoleKeepsTwoPermissionsForOneRange() {
        new StoreBuilder(state, 1 << 20, ByteString.copyFrom(new byte[Accounts.SECRET_BYTES]))
                .role(Texts.parse(
                        StoredRole.getDefaultInstance(),
                        "name: 'both' permissions { permType: READ key: 'k' }"
                                + " permissions { permType: WRITE key: 'k' }"));
        open();
        enable();
        changes("grant_role { user: 'u' role: 'both' }");
        assertThat(as("u", "put { key: 'k' prev_kv: true }")).isEqualTo("ok");
    }

    @Test
    void unknownFieldsAreSkippedOnlyInLogsOfOldRevisions() {
        UnknownFieldSet.Field group = UnknownFieldSet.Field.newBuilder()
                .addGroup(UnknownFieldSet.getDefaultInstance())
                .build();
        StoreCommand.Builder put = Texts.parse(StoreCommand.getDefaultInstance(), "put { key: 'k' }").toBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(99, group).build());

        revision = 4;
        assertThat(run(put)).isEqualTo("ok");
        revision = 5;
        assertThat(run(put)).isEqualTo("MALFORMED");
    }

    private String run(StoreCommand.Builder command) {
        try {
            Bytes reply = store.apply(new Sent(Protobuf.encode(command), index, revision, CLIENT_KEY, roster()));
            store.settled(++index, 0);
            int error = Protobuf.decode(StoreReply.parser(), reply).getError();
            return error == 0 ? "ok" : EtcdError.of(error).name();
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    private String run(String sender, StoreCommand.Builder command) {
        return run(command.setSender(view.accounts().vouchFor(sealed(sender, SEAL))));
    }

    private static Sender sealed(String sender, Bytes seal) {
        return Texts.parse(Sender.getDefaultInstance(), sender).toBuilder()
                .setSeal(Protobuf.string(seal))
                .build();
    }

    private Roster roster() {
        return new Roster(
                "raft",
                IntStream.range(0, members.size())
                        .mapToObj(i -> new ClusterMember(i + 1, members.get(i).publicKey(), true, "", 0, 0, ""))
                        .toList());
    }

    private MemberSeals sealsOf(Signer member) {
        return new MemberSeals(new Member(
                Configuration.first(roster(), List.of(), List.of(), Settings.NONE, revision), member, CLIENT_KEY));
    }

    private String as(String user, String command) {
        return run("user: '" + user + "'", Texts.parse(StoreCommand.getDefaultInstance(), command).toBuilder());
    }

    private StoreCommand.Builder command(String change) {
        String secret = " secret: '" + "x".repeat(26) + (100_000 + index) + "'";
        return StoreCommand.newBuilder()
                .setAccountChange(Texts.parse(AccountChange.getDefaultInstance(), change + secret)
                        .toByteString());
    }

    private String change(String change) {
        return run("user: 'root'", command(change));
    }

    private void changes(String... all) {
        List.of(all).forEach(each -> assertThat(change(each)).as(each).isEqualTo("ok"));
    }

    private static String grant(String role, String type, String range) {
        return "grant_permission { name: '" + role + "' perm { permType: " + type + " " + range + " } }";
    }

    /** The user u may read r, write w, and do both with b. */
    private void enable() {
        changes(
                "add_user { name: 'root' }",
                "grant_role { user: 'root' role: 'root' }",
                "add_user { name: 'u' }",
                "add_role: 'one'",
                grant("one", "READ", "key: 'r'"),
                grant("one", "WRITE", "key: 'w'"),
                grant("one", "READWRITE", "key: 'b'"),
                "grant_role { user: 'u' role: 'one' }",
                "enabled: true");
    }

    @Test
    void beforeTheFourthRevisionTheNewFieldsAreUnknown() {
        revision = 3;
        int before = state.fingerprint();
        assertThat(change("add_role: 'one'")).isEqualTo("MALFORMED");
        assertThat(state.fingerprint()).isEqualTo(before);
        StoreCommand put = Texts.parse(
                StoreCommand.getDefaultInstance(), "put { key: 'a' } sender: '\\377' account_change: '\\377'");
        assertThat(run(put.toBuilder())).isEqualTo("ok");
    }

    @Test
    void aTransactionNeedsTheRightsOfBothBranchesAtEveryDepth() {
        enable();
        String put = "success { request_put { key: 'b' } } ";
        assertThat(as("u", "txn { compare { key: 'r' } " + put + "failure { request_delete_range { key: 'w' } } }"))
                .isEqualTo("ok");
        for (String forbidden : List.of(
                "compare { key: 'w' }",
                "failure { request_put { key: 'r' } }",
                "failure { request_range { key: 'w' } }",
                "success { request_put { key: 'w' prev_kv: true } }",
                "success { request_delete_range { key: 'w' prev_kv: true } }",
                "success { request_delete_range { key: 'r' } }",
                "success { request_txn { failure { request_put { key: 'r' } } } }")) {
            assertThat(as("u", "txn { " + put + forbidden + " }")).as(forbidden).isEqualTo(DENIED);
        }
        assertThat(view.revision()).isEqualTo(2);
    }

    @Test
    void aLeaseIsUsedOnlyByThoseWhoMayWriteAllItsKeys() {
        enable();
        assertThat(List.of(
                        as("u", "grant { ID: -1 TTL: 60 }"),
                        as("u", "put { key: 'b' lease: -1 }"),
                        as("u", "put { key: 'w' lease: -1 }"),
                        as("u", "renew: -1"),
                        as("root", "put { key: 'r' lease: -1 }")))
                .containsOnly("ok");
        assertThat(List.of(as("u", "renew: -1"), as("u", "revoke: -1"), as("u", "put { key: 'b' lease: -1 }")))
                .containsOnly(DENIED);
    }

    @Test
    void aRangeIsAllowedIfTheRolesTogetherCoverEachOfItsKeys() {
        enable();
        Random random = new Random(1);
        for (int round = 0; round < 30; round++) {
            BitSet covered = new BitSet();
            String user = "u" + round;
            changes("add_user { name: '" + user + "' }");
            for (String role : List.of(user + "a", user + "b")) {
                changes("add_role: '" + role + "'", "grant_role { user: '" + user + "' role: '" + role + "' }");
                for (int i = 0; i < 3; i++) {
                    int from = random.nextInt(8);
                    int to = Math.min(8, from + 1 + random.nextInt(3));
                    covered.set(from, to);
                    changes(grant(role, "WRITE", range(from, to)));
                }
            }
            for (int from = 0; from < 8; from++) {
                for (int to = from + 1; to <= 8; to++) {
                    assertThat(as(user, "txn { success { request_delete_range { " + range(from, to) + " } } }"))
                            .as("%d to %d in %s", from, to, covered)
                            .isEqualTo(covered.nextClearBit(from) >= to ? "ok" : DENIED);
                }
            }
        }
    }

    /** 8 stands for no end. */
    private static String range(int from, int to) {
        return "key: '" + from + "' range_end: '" + (to == 8 ? "\\0" : to) + "'";
    }

    @Test
    void aCommandOnItsWayLosesWhatWasRevokedBeforeItsExecution() {
        enable();
        StoreCommand put = Texts.parse(StoreCommand.getDefaultInstance(), "put { key: 'b' }");
        String withToken = "user: 'u' stamp: " + view.accounts().user("u").getStamp();
        assertThat(run(withToken, put.toBuilder())).isEqualTo("ok");
        changes("set_password { name: 'u' hash: 'other' }");
        assertThat(run(withToken, put.toBuilder())).isEqualTo("INVALID_TOKEN");
        changes("delete_role: 'one'", "add_role: 'one'", grant("one", "WRITE", "key: 'b'"));
        assertThat(as("u", "put { key: 'b' }")).isEqualTo(DENIED);
        assertThat(run("user: 'u'", command("enabled: false"))).isEqualTo(DENIED);
    }

    @Test
    void rootKeepsItsUserAndRoleWhileAuthenticationIsEnabled() {
        assertThat(change("enabled: true")).isEqualTo("NO_ROOT_USER");
        changes("add_user { name: 'root' }");
        assertThat(change("enabled: true")).isEqualTo("NO_ROOT_ROLE");
        changes("delete_user: 'root'");
        enable();
        assertThat(List.of(
                        change("delete_user: 'root'"),
                        change("delete_role: 'root'"),
                        change("revoke_role { name: 'root' role: 'root' }")))
                .containsOnly("INVALID_MANAGEMENT");
    }

    @Test
    void rightsOutlastASnapshotAndARestoreAndCanBeChangedInAFullStore() {
        enable();
        Accounts before = view.accounts();
        open();
        store.restored(1_000);
        assertThat(view.accounts()).isEqualTo(before);
        assertThat(List.of(as("u", "put { key: 'w' }"), as("u", "put { key: 'r' }"), as("", "put { key: 'w' }")))
                .containsExactly("ok", DENIED, "USER_EMPTY");
        assertThat(as("", "rules { quota_bytes: 1 }")).isEqualTo("ok");
        changes(grant("one", "WRITE", "key: 'r'"));
        assertThat(change(grant("one", "READ", "key: '" + "k".repeat(300_000) + "'")))
                .isEqualTo("ACCOUNTS_FULL");
    }

    @Test
    void aTokenIsValidAtEveryNodeUntilFiveMinutesAfterItsLastUseThere() {
        enable();
        Accounts accounts = view.accounts();
        AtomicLong millis = new AtomicLong();
        Tokens here = new Tokens(Bytes.utf8("cluster"), sealsOf(FIRST), millis::get);
        Tokens there = new Tokens(Bytes.utf8("cluster"), sealsOf(FIRST), millis::get);
        String token = here.issue(accounts, accounts.user("u"));
        assertInvalid(new Tokens(Bytes.utf8("restored"), sealsOf(FIRST), millis::get), token);
        for (int i = 0; i < 3; i++) {
            millis.addAndGet(300_000);
            assertThat(there.userOf(token, accounts).getName()).isEqualTo("u");
        }
        assertInvalid(here, token);
        millis.addAndGet(300_001);
        assertInvalid(there, token);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aNewPasswordOfRootEndsWhatWasSignedWithTheOldSecret(int ofCluster) {
        revision = ofCluster;
        enable();
        Accounts old = view.accounts();
        Tokens tokens = new Tokens(Bytes.EMPTY, sealsOf(FIRST), () -> 0);
        String token = tokens.issue(old, old.user("u"));
        changes("enabled: true");
        assertThat(tokens.userOf(token, view.accounts()).getName()).isEqualTo("u");
        changes("set_password { name: 'root' hash: 'other' }");
        assertInvalid(tokens, token);
        Sender root = sealed("user: 'root'", SEAL);
        assertThat(run(command("enabled: false").setSender(old.vouchFor(root)))).isEqualTo("OLD_ACCOUNTS");
    }

    @Test
    void aTokenNeedsTheKeyOfAPresentMemberOnceTheClusterIsUpgraded() {
        revision = 4;
        enable();
        Accounts accounts = view.accounts();
        String unsealed = tokensAt(FIRST).issue(accounts, accounts.user("root"));
        assertThat(unsealed).doesNotContain(".");
        assertThat(tokensAt(SECOND).userOf(unsealed, accounts).getName()).isEqualTo("root");

        revision = 5;
        String token = tokensAt(FIRST).issue(accounts, accounts.user("u"));
        assertThat(tokensAt(SECOND).userOf(token, accounts).getName()).isEqualTo("u");
        for (String seal : List.of("", ".", ".?", token.substring(token.indexOf('.')))) {
            assertInvalid(tokensAt(SECOND), unsealed + seal);
        }
        assertInvalid(tokensAt(SECOND), tokensAt(STRANGER).issue(accounts, accounts.user("root")));
        members = List.of(SECOND);
        assertInvalid(tokensAt(SECOND), token);
    }

    private Tokens tokensAt(Signer member) {
        return new Tokens(Bytes.EMPTY, sealsOf(member), () -> 0);
    }

    @Test
    void aCommandNeedsTheSealOfAMemberForItsClientKeyExceptInOldLogs() {
        enable();
        for (Bytes seal : List.of(
                Bytes.EMPTY,
                MemberSeal.OF_CLIENT_KEY.make(STRANGER, CLIENT_KEY),
                MemberSeal.OF_CLIENT_KEY.make(FIRST, STRANGER.publicKey()),
                MemberSeal.OF_TOKEN.make(FIRST, CLIENT_KEY))) {
            StoreCommand.Builder put = Texts.parse(StoreCommand.getDefaultInstance(), "put { key: 'a' }").toBuilder()
                    .setSender(view.accounts().vouchFor(sealed("user: 'root'", seal)));
            revision = 4;
            assertThat(run(put)).isEqualTo("ok");
            revision = 5;
            assertThat(run(put)).isEqualTo("OLD_ACCOUNTS");
        }
    }

    private void assertInvalid(Tokens at, String token) {
        assertThatThrownBy(() -> at.userOf(token, view.accounts())).hasMessage(EtcdError.INVALID_TOKEN.text());
    }
}
