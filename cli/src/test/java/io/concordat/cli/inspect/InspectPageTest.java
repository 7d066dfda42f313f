package io.concordat.cli.inspect;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Node;
import io.concordat.cli.Ran;
import io.concordat.cli.gates.SourceTree;
import io.concordat.node.internal.process.PortAllocator;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands of the page on inspect run as printed. This process takes the place of the shell and of each JVM. */
@Tag("slow")
class InspectPageTest {
    private static final String ID = "7f3a9c52-1b4e-4d6a-9c0f-5e8b2a7d4c11";
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    @TempDir
    Path home;

    private final List<Node> members = new ArrayList<>();
    private final ClassLoader usual = Thread.currentThread().getContextClassLoader();
    private String protocol;
    private URLClassLoader classes;
    private String code = "";
    private long bad;

    @AfterEach
    void close() throws IOException {
        Thread.currentThread().setContextClassLoader(usual);
        stop();
        classes.close();
        System.clearProperty("bank.disk");
    }

    /** A backup under PBFT fills the log up to a checkpoint, so a short interval saves time. */
    @ParameterizedTest
    @CsvSource({
        "raft --nodes 3, false",
        "raft --nodes 3, true",
        "pbft --nodes 4 --set pbft.checkpoint-interval=16, false"
    })
    void aCommandThatTheLogHasLostIsFoundAndCorrectedWhileTheClusterServes(String chosen, String onDisk)
            throws Exception {
        System.setProperty("bank.disk", onDisk);
        protocol = chosen;
        classes = new URLClassLoader(
                new URL[] {
                    Files.createDirectory(home.resolve("classes")).toUri().toURL()
                },
                usual);
        Thread.currentThread().setContextClassLoader(classes);
        Deque<String> blocks = BLOCK.matcher(SourceTree.read(SourceTree.root().resolve("docs/operate/inspect.md")))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.toCollection(ArrayDeque::new));
        follow(blocks.removeLast());

        String found = follow(blocks.remove());
        assertThat(found).contains(ID, "\tpayroll\t", "-120.50").doesNotContain("uncommitted");
        bad = indexOf(found);
        assertThat(follow(blocks.remove())).contains("bank@" + (bad - 1), "\"balance\":120.50");
        assertThat(follow(blocks.remove()))
                .containsSubsequence("reply=0.00", "reply=5.25")
                .endsWith("125.75");

        eventually("member 1 has executed the correction", () -> !concordat(
                        "inspect log c/node-1 --history --grep amount=120.50")
                .isEmpty());
        String log = follow(blocks.remove());
        assertThat(log).doesNotContain(ID);
        bad = indexOf(log);
        follow(blocks.remove());
        members.add(serve(1));
        assertThat(run("java Bank pay c alice 0")).isEqualTo("5.25");
        assertThat(blocks).isEmpty();
    }

    private static long indexOf(String rows) {
        return Long.parseLong(rows.substring(0, rows.indexOf('\t')));
    }

    private String follow(String block) throws Exception {
        StringBuilder out = new StringBuilder();
        for (String line : block.lines().toList()) {
            out.append(run(line.replace("$CODE", code)
                    .replace("$((BAD - 1))", "" + (bad - 1))
                    .replace("$BAD", "" + bad)));
        }
        return out.toString();
    }

    private String run(String line) throws Exception {
        String[] words = line.split(" ", -1);
        if (line.startsWith("concordat ")) {
            return concordat(line.substring("concordat ".length()));
        } else if (line.startsWith("java Bank pay ")) {
            return classes.loadClass("Bank")
                    .getMethod("pay", Path.class, String[].class)
                    .invoke(null, home.resolve(words[3]), Arrays.copyOfRange(words, 4, words.length))
                    .toString();
        } else if (line.startsWith("java Bank serve c/node-? ")) {
            for (int node = 1; Files.exists(home.resolve("c/node-" + node)); node++) {
                members.add(serve(node));
            }
        } else if (line.startsWith("until concordat health ")) {
            eventually("all members are ready", () -> members.stream().allMatch(Node::ready));
        } else if (line.startsWith("kill $!; wait")) {
            stop();
        } else if (line.startsWith("CODE=")) {
            code = line.split("'", -1)[1];
        } else if (line.startsWith("javac -d ")) {
            String source = SourceTree.root().resolve(words[3]).toString();
            assertThat(ToolProvider.getSystemJavaCompiler()
                            .run(
                                    null,
                                    null,
                                    null,
                                    "-proc:none",
                                    "-d",
                                    home.resolve(words[2]).toString(),
                                    source))
                    .isZero();
        } else {
            assertThat(line).startsWith("export CLASSPATH=");
        }
        return "";
    }

    private String concordat(String printed) {
        String line =
                printed.replace("--cluster c", "--cluster c --timeout 60s").replaceFirst("^recover .*", "$0 --yes");
        if (line.startsWith("init ")) {
            line = line.replace("raft --nodes 3", protocol) + " --base-port " + PortAllocator.freeRun(40);
        }
        String[] words = line.split(" ", -1);
        for (int i = 1; i < words.length; i++) {
            if (words[i].matches("c|c/.*|classes|.*\\.backup") || words[i - 1].equals("--out")) {
                words[i] = home.resolve(words[i]).toString();
            }
        }
        return Ran.concordat(words).exits(0).out();
    }

    private Node serve(int node) throws Exception {
        return (Node)
                classes.loadClass("Bank").getMethod("serve", Path.class).invoke(null, home.resolve("c/node-" + node));
    }

    private void stop() {
        CompletableFuture.allOf(members.stream()
                        .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        members.clear();
    }
}
