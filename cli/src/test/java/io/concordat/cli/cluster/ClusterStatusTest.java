package io.concordat.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterStatusTest {
    private final TreeMap<Integer, ClusterStatus.Answer> answers = new TreeMap<>();

    private void answersAtIndexNine(int node, long epoch, String hash) {
        StatusReply status = StatusReply.newBuilder()
                .setNode(node)
                .setEpoch(epoch)
                .setStateIndex(9)
                .setStateHash(ByteString.copyFromUtf8(hash))
                .build();
        answers.put(node, new ClusterStatus.Answer(status, ""));
    }

    @Test
    void aMemberThatHasOpenedTheNextVersionIsComparedOnlyWithOthersThatHave() {
        answersAtIndexNine(1, 4, "old");
        answersAtIndexNine(2, 5, "opened");
        assertThat(new ClusterStatus(answers).divergence()).isNull();

        answersAtIndexNine(3, 5, "wrong");
        assertThat(new ClusterStatus(answers).divergence()).contains("at index 9: nodes [[2], [3]]");
    }
}
