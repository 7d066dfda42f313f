package io.concordat.etcd.internal.state.legacy;

import io.concordat.api.Command;
import io.concordat.etcd.internal.state.MemberSeal;
import io.concordat.etcd.internal.state.StoreRules;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;

/** The store of release 0.4. It accepted a command from everyone who had the secret in the state. */
final class FourthRevisionStore implements StoreRules {
    private static final StoreRules RULES = new FourthRevisionStore();

    private FourthRevisionStore() {}

    static StoreRules orPresent(int revision) {
        return revision < MemberSeal.ENGINE_REVISION ? RULES : PRESENT;
    }

    @Override
    public void requireMember(Sender sender, Command command) {
        // The pass was enough.
    }
}
