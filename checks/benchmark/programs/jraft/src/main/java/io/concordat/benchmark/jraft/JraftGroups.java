package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import io.concordat.benchmark.load.GroupsLoad;
import io.concordat.benchmark.load.PlainLedger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A program that hosts many groups of SOFAJRaft. Arguments: its number from 0, the base port, its directory. */
public final class JraftGroups implements GroupsLoad.Member {
    private final Node node;

    private JraftGroups(Node node) {
        this.node = node;
    }

    public static void main(String[] arguments) {
        GroupsLoad.serve(() -> start(arguments));
    }

    private static List<JraftGroups> start(String[] arguments) throws IOException {
        // These pools have no queue. A group hangs when one of them rejects a task, at 64 threads by default.
        System.setProperty("jraft.closure.threadpool.size.max", "1000");
        System.setProperty("jraft.internal.closure.threadpool.size.max", "1000");
        // Each group's RocksDB reserves memory and disk in proportion to this buffer, which has 128 MiB by default.
        StorageOptionsFactory.registerRocksDBColumnFamilyOptions(
                RocksDBLogStorage.class,
                StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions().setWriteBufferSize(16 << 20));
        JraftGroup peers = new JraftGroup(Integer.parseInt(arguments[1]));
        PeerId self = peers.member(Integer.parseInt(arguments[0]));
        RpcServer server = JraftMember.server(self);
        server.init(null);
        List<JraftGroups> members = new ArrayList<>();
        for (String group : GroupsLoad.GROUPS) {
            NodeOptions options = options(peers, Files.createDirectories(Path.of(arguments[2], group)));
            members.add(new JraftGroups(new RaftGroupService(group, self, options, server, true).start(false)));
        }
        return members;
    }

    private static NodeOptions options(JraftGroup peers, Path directory) {
        NodeOptions options = JraftMember.options(peers, new JraftMachine(new PlainLedger()), directory);
        // Heartbeats follow this timeout, and those of idle groups take CPU time from the system that is measured.
        options.setElectionTimeoutMs(10_000);
        options.setSharedTimerPool(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        // Each group allocates several such queues in advance.
        options.getRaftOptions().setDisruptorBufferSize(1_024);
        return options;
    }

    @Override
    public void send(int slot, Reply reply) {
        node.apply(new Task(ByteBuffer.wrap(PlainLedger.request(GroupsLoad.ACCOUNT, 1)), new Waiting(answer -> {
            if (answer instanceof Long) {
                reply.succeeded();
            } else {
                reply.failed(answer);
            }
        })));
    }

    @Override
    public boolean leads() {
        return node.isLeader();
    }
}
