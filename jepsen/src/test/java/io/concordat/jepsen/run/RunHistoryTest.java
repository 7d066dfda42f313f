package io.concordat.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.Interpretation;
import io.concordat.jepsen.check.SearchBudget;
import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.LockModels.Semaphore;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A later check of a run begins in the state in which the run began. */
class RunHistoryTest {
    private final SearchBudget budget = SearchBudget.of(60_000_000_000L);

    @Test
    void theStartOfARegisterIsNotDoubted() throws IOException {
        Recording run = recorded(new Register(0L, true), "cas", List.of(0L, 1L));
        Interpretation read = Interpretation.builder(run).build();
        assertThat(read.judge(budget).validity()).isEqualTo(Validity.VALID);
        assertThat(read.notes(Validity.VALID, budget)).isEmpty();
        assertThat(Interpretation.builder(run)
                        .initial("nil")
                        .build()
                        .judge(budget)
                        .validity())
                .isEqualTo(Validity.INVALID);
    }

    @Test
    void aSemaphoreHasItsSize() throws IOException {
        Recording run = recorded(new Semaphore(3), "acquire", 2L);
        assertThat(Interpretation.builder(run).build().model()).isEqualTo(new Semaphore(3));
    }

    private static Recording recorded(Model<?> model, String f, Object value) throws IOException {
        List<HistoryEvent> events = List.of(
                new HistoryEvent(HistoryEvent.Type.INVOKE, 0, f, value, null, 1),
                new HistoryEvent(HistoryEvent.Type.OK, 0, f, value, null, 2));
        StringBuilder text = new StringBuilder();
        new RunHistory(events, List.of()).write(text, model);
        return HistoryFile.load(new StringReader(text.toString()));
    }
}
