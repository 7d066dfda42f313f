/** The disk of a node: RocksDB and files. */
@SuppressWarnings("module") // the modules after "to" are built later
module io.concordat.storage {
    requires io.concordat.core;
    requires io.concordat.engine;
    requires jdk.unsupported; // direct I/O
    requires org.slf4j;
    requires rocksdbjni;

    exports io.concordat.storage to
            io.concordat.node;
    exports io.concordat.storage.internal.files to
            io.concordat.node;
    exports io.concordat.storage.internal.history to
            io.concordat.node;
    exports io.concordat.storage.internal.store to
            io.concordat.node;
}
