package io.concordat.cli.lock;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/** Catches INT, TERM and HUP until it is closed. */
final class CaughtSignals implements AutoCloseable {
    private final BlockingQueue<String> caught = new LinkedBlockingQueue<>(16);
    private final Map<Signal, SignalHandler> before = new LinkedHashMap<>();
    /** An idle process in our process group. Java does not show who else got a signal, but this one's end does. */
    private @Nullable Process witness;

    CaughtSignals(boolean sharedGroup) throws IOException {
        witness = sharedGroup ? startWitness() : null;
        for (String name : List.of("INT", "TERM", "HUP")) {
            Signal signal = new Signal(name);
            before.put(signal, Signal.handle(signal, received -> caught.offer(name)));
        }
    }

    private static Process startWitness() throws IOException {
        return new ProcessBuilder("/bin/sh", "-c", "read -r _line").start();
    }

    /** The name of the next signal, if one has arrived. */
    @Nullable
    String poll() {
        return caught.poll();
    }

    /** Whether the last signal reached the command too, as Ctrl-C does. Many programs abort at a second one. */
    boolean reachedCommand() throws IOException, InterruptedException {
        if (witness == null || !witness.waitFor(100, TimeUnit.MILLISECONDS)) {
            return false;
        }
        witness = startWitness();
        return true;
    }

    @Override
    public void close() {
        before.forEach(Signal::handle);
        if (witness != null) {
            witness.destroyForcibly();
        }
    }
}
