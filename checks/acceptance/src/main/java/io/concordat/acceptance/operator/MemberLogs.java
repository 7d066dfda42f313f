package io.concordat.acceptance.operator;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import org.slf4j.LoggerFactory;

/** Reads what the members and clients log. An operator who follows the manual must see no error. */
final class MemberLogs extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final Findings findings;
    private final Transfers transfers;

    private MemberLogs(Findings findings, Transfers transfers) {
        this.findings = findings;
        this.transfers = transfers;
    }

    static void watch(Findings findings, Transfers transfers) {
        MemberLogs logs = new MemberLogs(findings, transfers);
        logs.start();
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.addAppender(logs);
    }

    @Override
    protected void append(ILoggingEvent event) {
        String line = event.getLevel() + " [" + event.getThreadName() + "] " + event.getFormattedMessage()
                + (event.getThrowableProxy() == null
                        ? ""
                        : "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        findings.log(line);
        transfers.logged(line);
        if (event.getLevel().equals(Level.ERROR)) {
            findings.fault("log", line);
        }
    }
}
