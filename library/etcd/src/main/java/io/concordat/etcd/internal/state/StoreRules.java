package io.concordat.etcd.internal.state;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.internal.EpochMembers;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;

/** The steps of a command that depend on the engine revision of its log entry, as the newest revision takes them. */
public interface StoreRules {
    StoreRules PRESENT = new StoreRules() {};

    /**
     * Accepts only the bytes that a node writes. The versions of protobuf differ about others, such as deep unknown
     * groups.
     */
    default <M extends Message> M decode(Parser<M> parser, Bytes bytes) throws MalformedException {
        return Protobuf.decodeCanonical(parser, bytes);
    }

    /** Throws if a transaction may write one key twice. */
    default void checkDuplicates(TxnRequest txn) {
        Duplicates.check(txn);
    }

    /** A write that costs so many bytes was refused. */
    default void refused(SpaceAlarm alarm, long cost) {
        alarm.raise(cost);
    }

    /** Throws unless there are commands for alarms, users and roles. */
    default void requireManagement() {}

    /** Throws unless a member has sent the command, and so has checked the login of {@code sender}. */
    default void requireMember(Sender sender, Command command) {
        if (!MemberSeal.OF_CLIENT_KEY.isValid(
                Protobuf.bytes(sender.getSeal()), command.clientKey(), EpochMembers.of(command))) {
            throw EtcdError.OLD_ACCOUNTS.exception();
        }
    }
}
