package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import io.concordat.benchmark.load.Loopback;
import java.util.stream.IntStream;

/** The three members, on consecutive ports. */
record JraftGroup(int basePort) {
    static final String NAME = "counter";

    PeerId member(int number) {
        return new PeerId(Loopback.HOST, basePort + number);
    }

    Configuration all() {
        return new Configuration(IntStream.range(0, 3).mapToObj(this::member).toList());
    }
}
