package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.raft.RaftMessage.AppendEntries;
import io.concordat.raft.RaftMessage.AppendReply;
import io.concordat.raft.RaftMessage.RaftCodec;
import io.concordat.raft.RaftMessage.VoteReply;
import org.junit.jupiter.api.Test;

class LateAcknowledgementsTest {
    private final LateAcknowledgements late = new LateAcknowledgements();

    private boolean unchecked(Class<?> kind, long index) {
        return late.decidesNothing(RaftCodec.kindOf(kind), 1, index, Bytes.EMPTY);
    }

    @Test
    void onlyAnAnswerAboutACommittedIndexGoesUnchecked() {
        assertThat(unchecked(AppendReply.class, 0)).isFalse();
        late.committed(7);
        assertThat(unchecked(AppendReply.class, 7)).isTrue();
        assertThat(unchecked(AppendReply.class, 8)).isFalse();
        assertThat(unchecked(AppendEntries.class, 7)).isFalse();
        assertThat(unchecked(VoteReply.class, 7)).isFalse();
    }
}
