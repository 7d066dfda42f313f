/** Tests state machines and protocols under simulated faults. */
module io.concordat.simulation {
    requires transitive io.concordat.client;
    requires io.concordat.engine;
    requires transitive io.concordat.pbft;
    requires transitive io.concordat.raft;
    requires io.concordat.services;
    requires com.google.protobuf;

    exports io.concordat.simulation;
}
