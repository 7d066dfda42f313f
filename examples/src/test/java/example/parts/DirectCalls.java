package example.parts;

import io.concordat.api.Changes;
import io.concordat.api.Command;
import io.concordat.api.TypedGroup;
import io.concordat.api.internal.EngineCall;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.TreeState;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Calls a machine without a cluster, so that a test chooses the time, the caller, the floor and the limit. */
@NullMarked
final class DirectCalls implements Command, EngineCall {
    static final Orders.Reply FULL = new Orders.Reply(-2, Map.of());

    final MerkleState state = new MerkleState(TreeState.EMPTY);
    Orders machine = new Orders();
    String clientVersion = "1";

    @Nullable
    String caller = "shop";

    long now;
    long floor;
    long limit = Long.MAX_VALUE;
    private Bytes bytes = Bytes.EMPTY;
    private long sizeBefore;

    DirectCalls() {
        machine.open(state);
    }

    void activate(Orders next) {
        machine = next;
        next.open(state);
    }

    Orders.Reply submit(Orders.Request request) throws MalformedException {
        bytes = Orders.CODEC.requests().asOf(clientVersion).encode(request);
        state.mark();
        sizeBefore = state.bytes();
        Bytes reply = machine.apply(this);
        if (excessGrowth() > 0) {
            state.undo();
            return FULL;
        }
        return TypedGroup.reply(new Changes.Change(bytes, reply), Orders.CODEC);
    }

    @Override
    public long excessGrowth() {
        return state.bytes() > limit ? Math.max(0, state.bytes() - sizeBefore) : 0;
    }

    @Override
    public long floor() {
        return floor;
    }

    @Override
    public Optional<String> clientName() {
        return Optional.ofNullable(caller);
    }

    @Override
    public long clusterNanos() {
        return now;
    }

    @Override
    public Bytes bytes() {
        return bytes;
    }

    @Override
    public Bytes session() {
        return Bytes.EMPTY;
    }

    @Override
    public long number() {
        return 1;
    }

    @Override
    public long index() {
        return 1;
    }

    @Override
    public void emit(Bytes session, Bytes event) {}

    @Override
    public void hide() {}

    @Override
    public void show() {}

    @Override
    public boolean reachesListeners() {
        return true;
    }
}
