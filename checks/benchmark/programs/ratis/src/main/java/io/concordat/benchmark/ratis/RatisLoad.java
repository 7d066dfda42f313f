package io.concordat.benchmark.ratis;

import io.concordat.benchmark.load.Connection;
import io.concordat.benchmark.load.LoadProcess;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;

/** The client process of Apache Ratis, with its asynchronous API. Argument: the base port. */
public final class RatisLoad implements Connection {
    private static final Message COMMAND = Message.valueOf(ByteString.copyFrom(new byte[PAYLOAD_BYTES]));

    private final RaftClient client;

    private RatisLoad(RatisGroup group) throws IOException {
        RaftProperties properties = new RaftProperties();
        // The default would hold back all but 100 of the outstanding commands.
        RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, Integer.MAX_VALUE);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.valueOf(20, TimeUnit.SECONDS));
        client = RaftClient.newBuilder()
                .setProperties(properties)
                .setRaftGroup(group.all())
                .setRetryPolicy(RetryPolicies.retryUpToMaximumCountWithFixedSleep(
                        300, TimeDuration.valueOf(100, TimeUnit.MILLISECONDS)))
                .build();
        // It finds the leader.
        client.io().send(COMMAND);
    }

    public static void main(String[] arguments) {
        LoadProcess.serve(() -> new RatisLoad(new RatisGroup(Integer.parseInt(arguments[0]))));
    }

    @Override
    public void send(int slot, Reply reply) {
        var unused = client.async().send(COMMAND).whenComplete((result, failure) -> {
            if (failure == null && result.isSuccess()) {
                reply.succeeded();
            } else {
                reply.failed(failure == null ? result : failure);
            }
        });
    }
}
