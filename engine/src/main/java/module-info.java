/** Runs a protocol and a state machine on a disk and a transport. */
@SuppressWarnings("module") // the modules after "to" are built later
module io.concordat.engine {
    requires io.concordat.core;
    requires com.google.protobuf;
    requires java.management;
    requires org.slf4j;

    exports io.concordat.engine to
            io.concordat.node,
            io.concordat.simulation;
    exports io.concordat.engine.internal.clocks to
            io.concordat.simulation;
    exports io.concordat.engine.internal.epoch.kept to
            io.concordat.node;
    exports io.concordat.engine.internal.execution to
            io.concordat.node,
            io.concordat.simulation;
    exports io.concordat.engine.internal.execution.diagnosis to
            io.concordat.node,
            io.concordat.simulation;
    exports io.concordat.engine.internal.execution.feed to
            io.concordat.node,
            io.concordat.simulation;
    exports io.concordat.engine.internal.execution.schema to
            io.concordat.node;
    exports io.concordat.engine.internal.execution.usage to
            io.concordat.node;
    exports io.concordat.engine.internal.handover to
            io.concordat.node,
            io.concordat.simulation;
    exports io.concordat.engine.internal.host to
            io.concordat.node,
            io.concordat.simulation;
    exports io.concordat.engine.internal.host.restore to
            io.concordat.node,
            io.concordat.simulation;
    exports io.concordat.engine.internal.legacy to
            io.concordat.node,
            io.concordat.simulation,
            io.concordat.storage;
    exports io.concordat.engine.internal.log to
            io.concordat.node,
            io.concordat.simulation,
            io.concordat.storage;
    exports io.concordat.engine.internal.log.disk to
            io.concordat.node,
            io.concordat.simulation,
            io.concordat.storage;
    exports io.concordat.engine.internal.snapshot to
            io.concordat.node,
            io.concordat.simulation,
            io.concordat.storage;
    exports io.concordat.engine.internal.state.store to
            io.concordat.node,
            io.concordat.simulation,
            io.concordat.storage;
}
