package io.concordat.spring;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;
import java.time.Duration;

/** Adds up its commands. */
class Sum extends TypedStateMachine<Sum.Add, Long> {
    record Add(long amount) {}

    static final Codec.Pair<Add, Long> CODEC = RecordCodec.pair(Add.class, Long.class);
    private StateMap<Long> state;

    Sum() {
        super(CODEC);
    }

    static long add(Node node, String group, long amount) {
        return new TypedGroup<>(node.group(group), CODEC)
                .within(Duration.ofSeconds(40))
                .submit(new Add(amount))
                .join();
    }

    @Override
    public void open(KeyedState opened) {
        state = new StateMap<>(opened, "sum", RecordCodec.of(Long.class));
    }

    @Override
    protected Long answer(Add request, Query context) {
        return state.getOrDefault("sum", 0L);
    }

    @Override
    protected Long execute(Add request, Command context) {
        long sum = state.getOrDefault("sum", 0L) + request.amount();
        state.put("sum", sum);
        return sum;
    }
}
