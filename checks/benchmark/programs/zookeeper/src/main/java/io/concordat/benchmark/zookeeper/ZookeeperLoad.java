package io.concordat.benchmark.zookeeper;

import io.concordat.benchmark.load.LockLoad;
import io.concordat.benchmark.load.Loopback;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

/** The client process of ZooKeeper, with Curator's mutex. Argument: the base port. */
public final class ZookeeperLoad {
    private ZookeeperLoad() {}

    public static void main(String[] arguments) {
        int basePort = Integer.parseInt(arguments[0]);
        String servers = IntStream.range(0, ZookeeperMember.MEMBERS)
                .mapToObj(member -> Loopback.at(basePort + member))
                .collect(Collectors.joining(","));
        LockLoad.serve(() -> {
            CuratorFramework curator = CuratorFrameworkFactory.builder()
                    .connectString(servers)
                    .ensembleTracker(false)
                    .retryPolicy(new RetryNTimes(10, 500))
                    .build();
            curator.start();
            if (!curator.blockUntilConnected(1, TimeUnit.MINUTES)) {
                curator.close();
                throw new IOException("no server of ZooKeeper accepts a session");
            }
            return name -> {
                InterProcessMutex mutex = new InterProcessMutex(curator, "/" + name);
                mutex.acquire();
                mutex.release();
            };
        });
    }
}
