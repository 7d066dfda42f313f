package io.concordat.cli.live;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.node.internal.process.PortAllocator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
class IgnoredInputTest {
    @Test
    void aMemberStartsAndWarnsOfAnAddressARoleAndAConsentWithoutEffect(@TempDir Path home) throws Exception {
        int port = PortAllocator.freeRun(20);
        Logger logger = (Logger) LoggerFactory.getLogger("io.concordat");
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            NodeBuilder member = Concordat.node(home).host("g", Echo::new).openPorts();
            member.raft("a=127.0.0.1:" + port).start().close();
            Path identity = home.resolve("client.toml");
            Files.writeString(identity, Files.readString(identity).replace("\"client\"", "\"amdin\""));
            member.raft("a=127.0.0.1:" + (port + 2))
                    .set("replay.accept", "true")
                    .start()
                    .close();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(level);
        }
        assertThat(log.list.toString())
                .containsOnlyOnce("was given the address")
                .containsOnlyOnce("is neither")
                .contains("address 127.0.0.1:" + (port + 2), "'true' in replay.accept");
    }

    private static final class Echo implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return command.bytes();
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
