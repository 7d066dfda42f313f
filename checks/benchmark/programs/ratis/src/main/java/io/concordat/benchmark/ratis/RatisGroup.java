package io.concordat.benchmark.ratis;

import io.concordat.benchmark.load.Loopback;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;

/** The three members, on consecutive ports. */
record RatisGroup(int basePort) {
    RaftPeer member(int number) {
        return RaftPeer.newBuilder()
                .setId("n" + number)
                .setAddress(Loopback.at(basePort + number))
                .build();
    }

    RaftGroup all() {
        return RaftGroup.valueOf(
                RaftGroupId.valueOf(new UUID(0, 1)),
                IntStream.range(0, 3).mapToObj(this::member).toList());
    }
}
