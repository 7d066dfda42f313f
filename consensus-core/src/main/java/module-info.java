/** The API for state machines, and the interfaces that protocols and transports implement. */
@SuppressWarnings("module") // the modules after "to" are built later
module io.concordat.core {
    requires transitive org.jspecify;
    requires com.google.protobuf;
    requires org.bouncycastle.provider;
    requires org.slf4j;
    requires static jdk.management;

    exports io.concordat;
    exports io.concordat.api;
    exports io.concordat.batch;
    exports io.concordat.bytes;
    exports io.concordat.change;
    exports io.concordat.config;
    exports io.concordat.crypto;
    exports io.concordat.error;
    exports io.concordat.protocol;
    exports io.concordat.runtime;
    exports io.concordat.transport;
    exports io.concordat.api.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.gateway,
            io.concordat.node,
            io.concordat.records,
            io.concordat.remote,
            io.concordat.services,
            io.concordat.simulation,
            io.concordat.spring;
    exports io.concordat.approval.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.node;
    exports io.concordat.batch.internal to
            io.concordat.engine,
            io.concordat.node,
            io.concordat.pbft,
            io.concordat.simulation,
            io.concordat.storage;
    exports io.concordat.bytes.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.etcd,
            io.concordat.net,
            io.concordat.raft,
            io.concordat.simulation;
    exports io.concordat.change.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.etcd,
            io.concordat.net,
            io.concordat.node,
            io.concordat.pbft,
            io.concordat.remote,
            io.concordat.services,
            io.concordat.simulation,
            io.concordat.storage;
    exports io.concordat.change.internal.parts to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.etcd,
            io.concordat.gateway,
            io.concordat.net,
            io.concordat.node,
            io.concordat.pbft,
            io.concordat.records,
            io.concordat.remote,
            io.concordat.services,
            io.concordat.simulation;
    exports io.concordat.change.internal.upgrade to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.node,
            io.concordat.simulation;
    exports io.concordat.change.internal.settings to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.etcd,
            io.concordat.net,
            io.concordat.node,
            io.concordat.pbft,
            io.concordat.raft,
            io.concordat.remote,
            io.concordat.simulation;
    exports io.concordat.config.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.etcd,
            io.concordat.net,
            io.concordat.node,
            io.concordat.pbft,
            io.concordat.raft,
            io.concordat.remote,
            io.concordat.simulation;
    exports io.concordat.crypto.internal to
            io.concordat.node;
    exports io.concordat.error.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.etcd,
            io.concordat.gateway,
            io.concordat.net,
            io.concordat.node,
            io.concordat.remote,
            io.concordat.services,
            io.concordat.spring,
            io.concordat.storage;
    exports io.concordat.feed.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.simulation;
    exports io.concordat.machine.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.node,
            io.concordat.simulation,
            io.concordat.spring,
            io.concordat.storage;
    exports io.concordat.memory.internal to
            io.concordat.client,
            io.concordat.node,
            io.concordat.remote,
            io.concordat.simulation;
    exports io.concordat.pacing.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.etcd,
            io.concordat.net,
            io.concordat.node,
            io.concordat.pbft,
            io.concordat.raft,
            io.concordat.simulation;
    exports io.concordat.platform.internal to
            io.concordat.etcd,
            io.concordat.gateway,
            io.concordat.net,
            io.concordat.node,
            io.concordat.records,
            io.concordat.remote,
            io.concordat.services,
            io.concordat.storage;
    exports io.concordat.protocol.internal to
            io.concordat.engine,
            io.concordat.pbft,
            io.concordat.raft,
            io.concordat.simulation;
    exports io.concordat.runtime.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.gateway,
            io.concordat.jepsen,
            io.concordat.net,
            io.concordat.node,
            io.concordat.pbft,
            io.concordat.raft,
            io.concordat.remote,
            io.concordat.services,
            io.concordat.simulation,
            io.concordat.storage;
    exports io.concordat.text.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.etcd,
            io.concordat.gateway,
            io.concordat.net,
            io.concordat.node,
            io.concordat.remote,
            io.concordat.services,
            io.concordat.simulation,
            io.concordat.storage;
    exports io.concordat.transport.internal to
            io.concordat.client,
            io.concordat.engine,
            io.concordat.net,
            io.concordat.node,
            io.concordat.simulation;

    // Protobuf reads the fields of generated classes by reflection.
    exports io.concordat.crypto.wire to
            com.google.protobuf,
            io.concordat.simulation;
    exports io.concordat.transport.wire to
            io.concordat.remote,
            com.google.protobuf,
            io.concordat.client,
            io.concordat.engine,
            io.concordat.net,
            io.concordat.node,
            io.concordat.simulation;

    uses io.concordat.NodeProvider;
}
