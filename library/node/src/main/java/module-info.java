/** A member of a cluster, as a process or inside a program. */
module io.concordat.node {
    requires transitive io.concordat.remote;
    requires io.concordat.engine;
    requires io.concordat.net;
    requires io.concordat.storage;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.transport;
    requires jdk.management;
    requires micrometer.core;
    requires micrometer.registry.prometheus;
    requires org.slf4j;

    exports io.concordat.node;

    provides io.concordat.NodeProvider with
            io.concordat.node.internal.launch.MemberProvider;
}
