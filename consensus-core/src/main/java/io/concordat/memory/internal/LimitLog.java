package io.concordat.memory.internal;

import io.concordat.text.internal.Logs;

/** The one logger for the consequences of plans. The command line shows its lines as notes. */
public final class LimitLog {
    private LimitLog() {}

    public static void write(Consequences consequences) {
        consequences.limits().forEach(line -> Logs.of(LimitLog.class).info(line));
        consequences.warnings().forEach(line -> Logs.of(LimitLog.class).warn(line));
    }
}
