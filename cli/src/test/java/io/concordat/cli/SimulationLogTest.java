package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("slow")
class SimulationLogTest {
    private static final Simulation SIMULATION =
            Simulation.of(new RaftFactory()).time(Duration.ofSeconds(1)).seeds(1, 1);

    @Test
    void simulatedNodesLogOnlyWhenTheyAreTraced() {
        assertThat(callersThatLog(SIMULATION)).isEmpty();
        assertThat(callersThatLog(SIMULATION.trace((nanos, process, what, detail) -> {})))
                .isNotEmpty()
                .allMatch(caller -> caller.startsWith("io.concordat.") && !caller.contains(".Logs"));
    }

    private static List<String> callersThatLog(Simulation simulation) {
        Thread own = Thread.currentThread();
        List<String> callers = new ArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (Thread.currentThread().equals(own)) {
                    callers.add(event.getCallerData()[0].getClassName());
                }
            }
        };
        Logger logger = (Logger) LoggerFactory.getLogger("io.concordat");
        Level before = logger.getLevel();
        appender.start();
        logger.setLevel(Level.DEBUG);
        logger.setAdditive(false);
        logger.addAppender(appender);
        try {
            simulation.run().orThrow();
        } finally {
            logger.detachAppender(appender);
            logger.setAdditive(true);
            logger.setLevel(before);
        }
        return callers;
    }
}
