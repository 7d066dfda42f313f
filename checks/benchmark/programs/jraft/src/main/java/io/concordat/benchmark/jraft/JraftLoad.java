package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.RouteTable;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import com.alipay.sofa.jraft.util.Endpoint;
import io.concordat.benchmark.load.Connection;
import io.concordat.benchmark.load.LoadProcess;
import java.io.IOException;
import java.util.concurrent.TimeoutException;

/** The client process of SOFAJRaft, with its RPC client. Argument: the base port. */
public final class JraftLoad implements Connection {
    private static final Increment COMMAND = new Increment(new byte[PAYLOAD_BYTES]);
    private static final int TIMEOUT_MILLIS = 20_000;

    private final CliClientServiceImpl service = new CliClientServiceImpl();
    private final RpcClient client;
    private volatile Endpoint leader;
    private volatile boolean failed;

    private JraftLoad() throws IOException, InterruptedException, TimeoutException {
        service.init(new CliOptions());
        client = service.getRpcClient();
        try {
            leader = findLeader(service);
        } catch (IOException e) {
            service.shutdown();
            throw e;
        }
    }

    public static void main(String[] arguments) {
        RouteTable.getInstance()
                .updateConfiguration(JraftGroup.NAME, new JraftGroup(Integer.parseInt(arguments[0])).all());
        LoadProcess.serve(JraftLoad::new);
    }

    private static Endpoint findLeader(CliClientServiceImpl service)
            throws IOException, InterruptedException, TimeoutException {
        Status status = RouteTable.getInstance().refreshLeader(service, JraftGroup.NAME, TIMEOUT_MILLIS);
        if (!status.isOk()) {
            throw new IOException("SOFAJRaft has no leader: " + status);
        }
        return RouteTable.getInstance().selectLeader(JraftGroup.NAME).getEndpoint();
    }

    @Override
    public void send(int slot, Reply reply) {
        try {
            // The client does not follow a new leader by itself.
            if (failed) {
                failed = false;
                leader = findLeader(service);
            }
            client.invokeAsync(
                    leader,
                    COMMAND,
                    (result, failure) -> {
                        if (result instanceof Long) {
                            reply.succeeded();
                        } else {
                            fail(reply, failure == null ? result : failure);
                        }
                    },
                    TIMEOUT_MILLIS);
        } catch (IOException | InterruptedException | TimeoutException | RemotingException e) {
            fail(reply, e);
        }
    }

    private void fail(Reply reply, Object reason) {
        failed = true;
        reply.failed(reason);
    }
}
