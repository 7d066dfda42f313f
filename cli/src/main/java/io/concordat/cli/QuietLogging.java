package io.concordat.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.Configurator.ExecutionStatus;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.concordat.cli.internal.PlainText;
import io.concordat.files.ClientFile;
import io.concordat.memory.internal.LimitLog;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Logback set up in code: reading its XML would take a client command longer than the cluster does. Logs go to
 * stderr.
 */
public final class QuietLogging extends ContextAwareBase implements Configurator {
    /** System property: the level from which on lines are logged; INFO when absent. */
    static final String LEVEL = "concordat.log";

    /** System property: if true, the lines of {@link LimitLog} appear as notes, whatever the level. */
    static final String NOTES = "concordat.log.notes";

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (configuredByTheUser()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        LogLine line = new LogLine();
        line.setContext(context);
        line.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(line);
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.start();
        ConsoleAppender<ILoggingEvent> stderr = new ConsoleAppender<>();
        stderr.setContext(context);
        stderr.setTarget("System.err");
        stderr.setEncoder(encoder);
        stderr.start();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.toLevel(System.getProperty(LEVEL), Level.INFO));
        root.addAppender(stderr);
        if (Level.ERROR.equals(root.getLevel())) {
            // A mistake in an identity file concerns the user of any command.
            context.getLogger(ClientFile.class).setLevel(Level.WARN);
            // Under PBFT, nothing else tells a command that waits for a lock that its cluster has been replaced.
            context.getLogger("io.concordat.client.internal.link.ConnectionErrors")
                    .setLevel(Level.WARN);
        }
        if (Boolean.getBoolean(NOTES)) {
            context.getLogger(LimitLog.class).setLevel(Level.INFO);
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** By a {@code logback.xml} on the class path, or a file that Logback's own property names. */
    private static boolean configuredByTheUser() {
        ClassLoader loader = QuietLogging.class.getClassLoader();
        return System.getProperty("logback.configurationFile") != null || loader.getResource("logback.xml") != null;
    }

    /** One event as a line of the log. Logback's pattern language takes longer to set up than a request. */
    static final class LogLine extends LayoutBase<ILoggingEvent> {
        @Override
        public String doLayout(ILoggingEvent event) {
            if (event.getLoggerName().equals(LimitLog.class.getName()) && Boolean.getBoolean(NOTES)) {
                return (Level.WARN.equals(event.getLevel()) ? "WARNING: " : "note: ")
                        + PlainText.line(event.getFormattedMessage()) + "\n";
            }
            StringBuilder line = new StringBuilder(160)
                    .append(Instant.ofEpochMilli(event.getTimeStamp()).truncatedTo(ChronoUnit.MILLIS))
                    .append(' ')
                    .append(event.getLevel())
                    .append(" [")
                    .append(event.getThreadName())
                    .append("] ")
                    .append(simpleName(event.getLoggerName()))
                    .append(" - ")
                    .append(event.getFormattedMessage())
                    .append('\n');
            if (event.getThrowableProxy() != null) {
                line.append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
            return line.toString();
        }

        private static String simpleName(String logger) {
            return logger.substring(logger.lastIndexOf('.') + 1);
        }
    }
}
