package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import io.concordat.benchmark.load.LedgerLoad;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/**
 * One of three members of SOFAJRaft. As in its counter example, members and clients share one Bolt server. Arguments:
 * its number from 0, the base port, its directory.
 */
public final class JraftMember {
    static final int SNAPSHOT_SECONDS = 30;

    private JraftMember() {}

    public static void main(String[] arguments) throws InterruptedException {
        start(arguments, new JraftCounter(), SNAPSHOT_SECONDS);
        System.out.println("ready");
        new CountDownLatch(1).await();
    }

    /** With 0 for {@code snapshotSeconds}, no timer starts snapshots. */
    static Node start(String[] arguments, StateMachine machine, int snapshotSeconds) {
        JraftGroup group = new JraftGroup(Integer.parseInt(arguments[1]));
        PeerId self = group.member(Integer.parseInt(arguments[0]));
        NodeOptions options = options(group, machine, Path.of(arguments[2]));
        options.setSnapshotUri(Path.of(arguments[2], "snapshot").toString());
        options.setSnapshotIntervalSecs(snapshotSeconds);
        if (!Boolean.getBoolean(LedgerLoad.FAILOVER)) {
            // With the default of 1 s, a leader steps down while the other systems start.
            options.setElectionTimeoutMs(3_000);
        }
        RpcServer server = server(self);
        Node node = new RaftGroupService(JraftGroup.NAME, self, options, server).start();
        server.registerProcessor(new RpcProcessor<Increment>() {
            @Override
            public void handleRequest(RpcContext client, Increment request) {
                node.apply(new Task(ByteBuffer.wrap(request.payload()), new Waiting(client::sendResponse)));
            }

            @Override
            public String interest() {
                return Increment.class.getName();
            }
        });
        return node;
    }

    private static NodeOptions options(JraftGroup group, StateMachine machine, Path directory) {
        NodeOptions options = new NodeOptions();
        options.setInitialConf(group.all());
        options.setFsm(machine);
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        options.getRaftOptions().setSync(true);
        return options;
    }

    private static RpcServer server(PeerId self) {
        // The library's own factory makes the same server, but binds it to all addresses.
        RpcServer server = new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(self.getIp(), self.getPort(), true));
        RaftRpcServerFactory.addRaftRequestProcessors(server);
        return server;
    }
}
