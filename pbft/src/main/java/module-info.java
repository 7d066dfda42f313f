/** The PBFT protocol. */
@SuppressWarnings("module") // the modules after "to" are built later
module io.concordat.pbft {
    requires transitive io.concordat.core;

    exports io.concordat.pbft;

    // Byzantine replicas change the fields of messages by reflection.
    opens io.concordat.pbft to
            io.concordat.simulation;

    provides io.concordat.protocol.ProtocolFactory with
            io.concordat.pbft.PbftFactory;
}
