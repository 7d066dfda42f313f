import io.concordat.api.ServiceProvider;
import io.concordat.api.StateMachine;
import io.concordat.config.Limits;

public final class HighScoreProvider implements ServiceProvider {
    @Override
    public String name() {
        return "high-score";
    }

    @Override
    public StateMachine create(Limits limits) {
        return new HighScore();
    }
}
