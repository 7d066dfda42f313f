import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;

public final class HighScore implements StateMachine {
    private static final Bytes BEST = Bytes.utf8("best");
    private KeyedState state;

    @Override
    public void open(KeyedState state) {
        this.state = state;
    }

    @Override
    public Bytes apply(Command command) {
        String score = command.bytes().toUtf8();
        if (!score.matches("[0-9]{1,18}")) {
            return Bytes.utf8("not a score");
        }
        if (Long.parseLong(score) > Long.parseLong(best().toUtf8())) {
            state.put(BEST, Bytes.utf8(score));
        }
        return best();
    }

    @Override
    public Bytes query(Query query) {
        return best();
    }

    private Bytes best() {
        Bytes best = state.get(BEST);
        return best == null ? Bytes.utf8("0") : best;
    }
}
