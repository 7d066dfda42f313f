package io.concordat.etcd.internal.state.legacy;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.etcd.internal.state.StoreRules;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;

/**
 * The store of release 0.4. It accepted a command from everyone who had the secret in the state, in any encoding that
 * protobuf could read.
 */
class FourthRevisionStore implements StoreRules {
    private static final StoreRules RULES = new FourthRevisionStore();

    static StoreRules orPresent(int revision) {
        return revision < Revisions.SEALED_ETCD_TOKENS ? RULES : PRESENT;
    }

    @Override
    public void requireMember(Sender sender, Command command) {
        // The pass was enough.
    }

    @Override
    public <M extends Message> M decode(Parser<M> parser, Bytes bytes) throws MalformedException {
        return Protobuf.decode(parser, bytes);
    }
}
