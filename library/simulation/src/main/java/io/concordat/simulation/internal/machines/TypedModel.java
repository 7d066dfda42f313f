package io.concordat.simulation.internal.machines;

import io.concordat.api.Changes.Change;
import io.concordat.api.Codec;
import io.concordat.api.TypedGroup;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.simulation.Workload.Check;
import io.concordat.simulation.Workload.Model;
import java.time.Instant;

/** Decodes requests and replies for a {@link Check}. */
public record TypedModel<Q, R>(Codec.Pair<Q, R> codec, Check<Q, R> check, ReplyKinds kinds) implements Model {
    /** The whole reply of a typed machine that cannot decode a request. */
    public static final Bytes UNREADABLE = Bytes.fromHex("01");

    public TypedModel(Codec.Pair<Q, R> codec, Check<Q, R> check) {
        this(codec, check, new ReplyKinds());
    }

    private R counted(Bytes request, Bytes reply) {
        R value = decoded(request, reply);
        kinds.count(request(request), value);
        return value;
    }

    @Override
    public Bytes reply(long position, Bytes command, Bytes replied) {
        check.reply(request(command), counted(command, replied));
        return replied;
    }

    @Override
    public Bytes answer(long position, Bytes query, Bytes answered) {
        check.answer(request(query), counted(query, answered));
        return answered;
    }

    @Override
    public Bytes replyAt(long position, Bytes command, Bytes replied, long clusterNanos) {
        check.replyAt(request(command), counted(command, replied), clusterNanos);
        return replied;
    }

    @Override
    public Bytes replyToCaller(String caller, long position, Bytes command, Bytes replied, long clusterNanos) {
        check.replyToCaller(caller, request(command), counted(command, replied), clusterNanos);
        return replied;
    }

    @Override
    public Bytes answerAt(long position, Bytes query, Bytes answered, long clusterNanos) {
        check.answerAt(request(query), counted(query, answered), clusterNanos);
        return answered;
    }

    @Override
    public void atDate(Instant date) {
        check.atDate(date);
    }

    @Override
    public void timerRan(long clusterNanos) {
        check.timerRan(clusterNanos);
    }

    @Override
    public void upgradedTo(String version) {
        check.upgradedTo(version);
    }

    @Override
    public String describeRequest(Bytes bytes) {
        try {
            return String.valueOf(request(bytes));
        } catch (AssertionError | RuntimeException unreadable) {
            return Model.super.describeRequest(bytes);
        }
    }

    @Override
    public String describe(Bytes command, Bytes reply) {
        try {
            return request(command) + " -> " + (reply.equals(UNREADABLE) ? "MALFORMED" : decoded(command, reply));
        } catch (AssertionError | RuntimeException unreadable) {
            return Model.super.describe(command, reply);
        }
    }

    public Q request(Bytes bytes) {
        try {
            return codec.requests().decode(bytes);
        } catch (MalformedException e) {
            throw new AssertionError("the codec cannot read its own request: " + e.getMessage(), e);
        }
    }

    public R decoded(Bytes request, Bytes reply) {
        try {
            return TypedGroup.reply(new Change(request, reply), codec);
        } catch (MalformedException e) {
            throw new AssertionError("the codec cannot read the reply: " + e.getMessage(), e);
        }
    }
}
