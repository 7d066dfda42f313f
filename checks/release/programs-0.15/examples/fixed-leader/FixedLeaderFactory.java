package fixedleader;

import io.concordat.protocol.Message;
import io.concordat.protocol.PromiseRules;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;

/** Nodes find this class through its entry in {@code META-INF/services}. */
public final class FixedLeaderFactory implements ProtocolFactory {
    @Override
    public String name() {
        return "fixed-leader";
    }

    @Override
    public Protocol start(ProtocolStart start) {
        return new FixedLeader(start);
    }

    @Override
    public Message.Codec codec() {
        return Messages::decode;
    }

    /** Each message names an entry, which its sender must have synced. The simulator checks that as it leaves. */
    @Override
    public PromiseRules promises() {
        return (sender, message, disk) -> message.index() <= disk.tail().index()
                ? null
                : message + " leaves, but the synced log ends at " + disk.tail().index();
    }
}
