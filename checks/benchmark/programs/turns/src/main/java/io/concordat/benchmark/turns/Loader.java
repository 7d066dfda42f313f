package io.concordat.benchmark.turns;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The pipes to a process that runs a {@link io.concordat.benchmark.load.LoadProcess}. */
final class Loader {
    private final Contender system;
    private final Process process;
    private final BufferedReader answers;
    private final Writer orders;

    Loader(Contender system, Process process) {
        this.system = system;
        this.process = process;
        this.answers = process.inputReader(StandardCharsets.US_ASCII);
        this.orders = process.outputWriter(StandardCharsets.US_ASCII);
    }

    void order(String line) throws IOException {
        orders.write(line + "\n");
        orders.flush();
    }

    /** Returns the other words of the next line that begins with {@code word}. */
    List<String> await(String word) throws IOException {
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            List<String> words = List.of(line.split(" ", -1));
            if (words.get(0).equals(word)) {
                return words.subList(1, words.size());
            }
        }
        throw new IOException(
                "a process that loads " + system.label + " has ended; see the logs in " + system.option());
    }

    /** Sends the process a signal such as {@code STOP}. */
    void signal(String name) throws IOException, InterruptedException {
        if (new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("a process of " + system.label + " has not received SIG" + name);
        }
    }

    boolean leads() throws IOException {
        order("leads");
        return Boolean.parseBoolean(await("leads").get(0));
    }
}
