package io.concordat.cli.internal;

import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Shows on a terminal's stderr how far long work has come. Work that ends within a second shows nothing. */
public final class ProgressLine implements AutoCloseable {
    private static final String ERASE = "\r\u001b[K";

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private volatile Supplier<String> work = () -> "reading";
    private long seconds; // under this
    private boolean drawn; // under this

    public ProgressLine() {
        if (Output.terminal()) {
            Future<?> unused = timer.scheduleAtFixedRate(this::draw, 1, 1, TimeUnit.SECONDS);
        }
    }

    public void at(String name, long number) {
        work = () -> "reading group " + name + ", entry " + number;
    }

    public void inStore(String group, int percent) {
        show("reading the store of group " + group + ", " + percent + " %");
    }

    public void show(String activity) {
        work = () -> activity;
    }

    private synchronized void draw() {
        if (!timer.isShutdown()) {
            seconds++;
            System.err.print(ERASE + PlainText.line(work.get()) + " (" + seconds + " s)");
            drawn = true;
        }
    }

    /** Takes the line away while {@code print} writes to the terminal. */
    public synchronized void aside(Runnable print) {
        if (drawn) {
            System.err.print(ERASE);
            drawn = false;
        }
        print.run();
    }

    @Override
    public void close() {
        aside(timer::shutdown);
    }
}
