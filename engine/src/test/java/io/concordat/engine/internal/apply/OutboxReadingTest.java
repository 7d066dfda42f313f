package io.concordat.engine.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.StateOutbox;
import io.concordat.api.internal.MessageQueue.Window;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.OpenOutboxes;
import io.concordat.api.internal.OutboxName;
import io.concordat.api.internal.OutboxView;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.ScopedView.ScopedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.MerkleState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutboxReadingTest {
    private final KeyedState state = new MerkleState();

    private static OpenOutboxes madeOn(KeyedState... states) {
        return OpenCall.fill(new Schema(Schema.Host.WRITING, () -> "1"), () -> List.of(states)
                        .forEach(each -> new StateOutbox<>(each, "out", Codec.UTF8)))
                .outboxes();
    }

    @Test
    void aNameMeansOneOutboxInEachScopeOfEachState() {
        Bytes scope = Bytes.utf8("shop");
        assertThat(madeOn(state, state).metrics()).containsKey("outbox.out.waiting");
        assertThat(madeOn(state.scoped(scope), state.scoped(scope)).metrics()).containsKey("outbox.out.waiting");
        for (KeyedState other : List.of(state.scoped(scope), new MerkleState())) {
            assertThat(madeOn(state, other).absence(new OutboxName("out", null)))
                    .contains("has 2");
        }
    }

    /** The first two messages were removed, and a restore has left a gap. */
    @ParameterizedTest
    @ValueSource(longs = {3, 4, 5, 100})
    void aScanThatSkipsAWaitingMessageGivesNoPage(long skipped) {
        List.of(3L, 4L, 5L, 100L, 101L).forEach(number -> state.put(KeyCodec.LONG.encode(number), Bytes.EMPTY));
        KeyedState skipping = new ScopedState(state, Bytes.EMPTY) {
            @Override
            public void scan(KeyRange range, Visitor visitor) {
                super.scan(
                        range, (key, value) -> key.equals(KeyCodec.LONG.encode(skipped)) || visitor.visit(key, value));
            }
        };
        KeyedState counters = new MerkleState();
        counters.put(Bytes.EMPTY, new ByteWriter(Long.BYTES).u64(101).toBytes());

        assertThat(new OutboxView(state, counters)
                        .page(Window.OLDEST, true)
                        .messages()
                        .length())
                .isEqualTo(5 * (Long.BYTES + Integer.BYTES));
        assertThatThrownBy(() -> new OutboxView(skipping, counters).page(Window.OLDEST, true))
                .hasMessageContaining("not the next one");
    }
}
