package io.concordat.benchmark.ratis;

import io.concordat.benchmark.load.Loopback;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.TimeDuration;

/** One of three members of Apache Ratis, over gRPC. Arguments: its number from 0, the base port, its directory. */
public final class RatisMember {
    private RatisMember() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        int self = Integer.parseInt(arguments[0]);
        RatisGroup group = new RatisGroup(Integer.parseInt(arguments[1]));
        RaftProperties properties = new RaftProperties();
        // Clients and administrators use the same socket, unless they are given ports of their own.
        GrpcConfigKeys.Server.setHost(properties, Loopback.HOST);
        GrpcConfigKeys.Server.setPort(properties, group.basePort() + self);
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(arguments[2])));
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        // As in its FileStore example. With the default of 150 ms, a busy machine has needless elections.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(3, TimeUnit.SECONDS));
        // As in Apache Ozone. The default would limit one outstanding command to 1,000 a second.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        try (RaftServer server = RaftServer.newBuilder()
                .setServerId(group.member(self).getId())
                .setGroup(group.all())
                .setProperties(properties)
                .setStateMachine(new RatisCounter())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .build()) {
            server.start();
            System.out.println("ready");
            new CountDownLatch(1).await();
        }
    }
}
