/** The Raft protocol. */
module io.concordat.raft {
    requires transitive io.concordat.core;
    requires com.google.protobuf;

    exports io.concordat.raft;

    provides io.concordat.protocol.ProtocolFactory with
            io.concordat.raft.RaftFactory;
}
