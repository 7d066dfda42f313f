package io.concordat.benchmark.jgroups;

import io.concordat.benchmark.load.Connection;
import io.concordat.benchmark.load.LedgerLoad;
import io.concordat.benchmark.load.Loopback;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FD_SOCK;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.MFC;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UFC;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;
import org.jgroups.stack.Protocol;

/**
 * One of three members of jgroups-raft with a counter, over TCP and with a synced log. Arguments: its number from 0,
 * the base port, and its directory.
 */
public final class JgroupsMember {
    static final int MEMBERS = 3;
    private static final List<String> NAMES = List.of("a", "b", "c");

    private JgroupsMember() {}

    static int clientPort(int basePort, int member) {
        return basePort + MEMBERS + member;
    }

    public static void main(String[] arguments) throws Exception {
        int self = Integer.parseInt(arguments[0]);
        int basePort = Integer.parseInt(arguments[1]);
        try (JChannel channel = channel(self, basePort, arguments[2]);
                ServerSocket clients = new ServerSocket(clientPort(basePort, self), 128, Loopback.ADDRESS)) {
            RaftHandle raft = join(channel, new Counter());
            System.out.println("ready");
            while (true) {
                Socket client = clients.accept();
                try {
                    serve(client, raft);
                } catch (IOException e) {
                    System.err.println("a client has left before it was greeted: " + e);
                    client.close();
                }
            }
        }
    }

    static RaftHandle join(JChannel channel, StateMachine machine) throws Exception {
        RaftHandle raft = new RaftHandle(channel, machine);
        channel.connect("benchmark");
        if (!raft.log().useFsync()) {
            throw new IllegalStateException("the log is not synced, so the comparison would be wrong");
        }
        return raft;
    }

    static JChannel channel(int self, int basePort, String directory) throws Exception {
        TCP tcp = new TCP();
        tcp.setBindAddress(Loopback.ADDRESS).setBindPort(basePort + self).setPortRange(0);
        tcp.tcpNodelay(true);
        TCPPING discovery = new TCPPING();
        discovery.setPortRange(0);
        // On a busy machine the first request can be lost. The member would then found a group of its own.
        discovery.setValue("num_discovery_runs", 10);
        discovery.setInitialHosts(IntStream.range(0, MEMBERS)
                .mapToObj(member -> new InetSocketAddress(Loopback.ADDRESS, basePort + member))
                .toList());
        RAFT raft = new RAFT().members(NAMES).raftId(NAMES.get(self));
        raft.logClass(FileBasedLog.class.getName()).logDir(directory).logUseFsync(true);
        List<Protocol> stack = new ArrayList<>(List.of(tcp, discovery, new MERGE3()));
        stack.addAll(failureDetection(clientPort(basePort, self)));
        stack.addAll(List.of(
                new NAKACK2().useMcastXmit(false),
                new UNICAST3(),
                new STABLE(),
                new NO_DUPES(),
                new GMS().printLocalAddress(false).setJoinTimeout(self == 0 ? 100 : 20_000),
                new UFC(),
                new MFC(),
                new FRAG4(),
                new ELECTION(),
                raft,
                new REDIRECT()));
        JChannel channel = new JChannel(stack).name(NAMES.get(self));
        // It would listen on a multicast address, beyond this machine.
        tcp.getDiagnosticsHandler().setEnabled(false);
        return channel;
    }

    /** For a failover, these are the protocols and timeouts of the {@code raft.xml} that jgroups-raft ships. */
    private static List<Protocol> failureDetection(int freePort) {
        if (!Boolean.getBoolean(LedgerLoad.FAILOVER)) {
            return List.of(new FD_ALL3(), new VERIFY_SUSPECT2());
        }
        return List.of(
                new FD_SOCK()
                        .setBindAddress(Loopback.ADDRESS)
                        .setStartPort(freePort)
                        .setPortRange(0),
                new FD_ALL3(),
                new VERIFY_SUSPECT().setTimeout(1_500));
    }

    /** The first byte tells the client whether this member leads a group of all three. */
    private static void serve(Socket socket, RaftHandle raft) throws IOException {
        boolean leads = raft.isLeader() && raft.channel().getView().size() == MEMBERS;
        socket.getOutputStream().write(leads ? 1 : 0);
        Pipe pipe = new Pipe(socket);
        pipe.start(Pipe.REQUEST, request -> {
            int operation = request.getInt();
            CompletableFuture<?> unused = increment(raft, request).whenComplete((value, failure) -> {
                if (failure != null) {
                    System.err.println("an increment has failed: " + failure);
                }
                long result = failure == null ? ByteBuffer.wrap(value).getLong() : Pipe.FAILED;
                pipe.send(ByteBuffer.allocate(Pipe.REPLY)
                        .putInt(operation)
                        .putLong(result)
                        .array());
            });
        });
    }

    private static CompletableFuture<byte[]> increment(RaftHandle raft, ByteBuffer request) {
        byte[] command = new byte[Connection.PAYLOAD_BYTES];
        request.get(command);
        if (!raft.isLeader()) {
            // The command would be forwarded, which makes the system look slower than it is.
            return CompletableFuture.failedFuture(new IllegalStateException("the leader has changed"));
        }
        try {
            return raft.setAsync(command, 0, command.length);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static final class Counter implements StateMachine {
        private long value;

        @Override
        public byte[] apply(byte[] command, int offset, int length, boolean replies) {
            return ByteBuffer.allocate(Long.BYTES).putLong(++value).array();
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {
            value = in.readLong();
        }

        @Override
        public void writeContentTo(DataOutput out) throws IOException {
            out.writeLong(value);
        }
    }
}
