package io.concordat.benchmark.jgroups;

import io.concordat.benchmark.load.Connection;
import io.concordat.benchmark.load.LoadProcess;
import io.concordat.benchmark.load.Loopback;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** The client process of jgroups-raft. Its argument is the base port. */
public final class JgroupsLoad implements Connection {
    private static final int GREETING_MILLIS = 10_000;

    private final Pipe pipe;
    private final Map<Integer, Reply> outstanding = new ConcurrentHashMap<>();

    private JgroupsLoad(Pipe pipe) {
        this.pipe = pipe;
    }

    public static void main(String[] arguments) throws IOException {
        int basePort = Integer.parseInt(arguments[0]);
        LoadProcess.serve(() -> {
            JgroupsLoad connection = new JgroupsLoad(new Pipe(toLeader(basePort)));
            connection.pipe.start(Pipe.REPLY, connection::replied);
            return connection;
        });
    }

    private static Socket toLeader(int basePort) throws IOException {
        for (int member = 0; member < JgroupsMember.MEMBERS; member++) {
            Socket socket = new Socket(Loopback.ADDRESS, JgroupsMember.clientPort(basePort, member));
            boolean leads = false;
            try {
                socket.setSoTimeout(GREETING_MILLIS);
                leads = socket.getInputStream().read() == 1;
                if (leads) {
                    // The connection is idle during the turns of the other systems.
                    socket.setSoTimeout(0);
                    return socket;
                }
            } finally {
                if (!leads) {
                    socket.close();
                }
            }
        }
        throw new IOException("no member of jgroups-raft leads all three");
    }

    @Override
    public void send(int slot, Reply reply) {
        outstanding.put(slot, reply);
        pipe.send(ByteBuffer.allocate(Pipe.REQUEST).putInt(slot).array());
    }

    private void replied(ByteBuffer message) {
        Reply reply = Objects.requireNonNull(outstanding.remove(message.getInt()));
        if (message.getLong() == Pipe.FAILED) {
            reply.failed("see the log of the leader");
        } else {
            reply.succeeded();
        }
    }
}
