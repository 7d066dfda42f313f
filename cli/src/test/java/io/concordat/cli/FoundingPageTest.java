package io.concordat.cli;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Node;
import io.concordat.change.Right;
import io.concordat.cli.gates.SourceTree;
import io.concordat.node.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example of the page on founding runs as printed. To save CPU, its commands and nodes run in this process. */
@Tag("slow")
class FoundingPageTest {
    private static final String AGREE = "agree() { for BY in a b c; do concordat \"$@\" --cluster $BY/admin; done; }";
    private static final Pattern VARIABLE = Pattern.compile("([A-Z]+)=\"(.*)\"");
    private static final Pattern LOOP = Pattern.compile("for X in ([a-z ]+); do (.*?);? done");
    private static final Pattern WAIT = Pattern.compile("until (.*) \\| grep (\\S+); do sleep 1; done");
    private static final Pattern COMMAND =
            Pattern.compile("(.*?)(?: &| > (\\S+)| +# prints (.*)| +# exits with (\\d))?");
    private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");

    @TempDir
    Path home;

    private final Map<String, String> variables = new HashMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private URLClassLoader example;

    @BeforeEach
    void compileTheExample() throws IOException {
        Path source = SourceTree.root().resolve("examples/src/main/java/example/Bank.java");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", home.toString(), source.toString()))
                .isZero();
        example =
                new URLClassLoader(new URL[] {home.toUri().toURL()}, getClass().getClassLoader());
    }

    @AfterEach
    void stop() throws IOException {
        nodes.forEach(Node::close);
        example.close();
    }

    @Test
    void fourOrganisationsShareALedgerThatNoneOfThemRules() throws Exception {
        for (String line : Files.readAllLines(SourceTree.root().resolve("docs/operate/founding.md"))) {
            if (line.startsWith("$ ") && !line.endsWith(AGREE)) {
                follow(line.substring(2));
            }
        }

        try (ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("a/admin/admin.toml"))) {
            assertThat(admin.configuration().roster().protocol()).isEqualTo("pbft");
            assertThat(admin.configuration().roster().voters()).hasSize(5);
            assertThat(admin.rights("member-e")).contains(List.of(Right.read("ledger", "")));
            assertThatThrownBy(() -> admin.addClient("generated", false)).hasMessageContaining("--line");
        }
        follow("concordat config set protocol raft --cluster d/admin # exits with 8");
        follow("concordat client add --name generated --cluster a/admin # exits with 2");
        follow("concordat verify auditor/receipt.json --keys auditor/cluster.toml # prints clientName: shop-a");
        anAccountFollowsItsNameToANewKey();
    }

    private void anAccountFollowsItsNameToANewKey() throws Exception {
        follow("concordat prepare b/new --client --name shop-b > other.txt");
        follow("concordat client rotate-key shop-a --line other.txt --cluster a/admin # exits with 2");
        follow("concordat prepare a/new --client > key.txt");
        follow("agree client rotate-key shop-a --line key.txt");
        follow("cp a/node/cluster.toml a/new");
        follow("bank send a/new 'shop-a pays shop-b 71' # prints not enough credit");
        follow("concordat counter add x --cluster a/new # exits with 8");
    }

    private void follow(String line) throws Exception {
        Matcher variable = VARIABLE.matcher(line);
        Matcher loop = LOOP.matcher(line);
        Matcher wait = WAIT.matcher(line);
        if (variable.matches()) {
            variables.put("$" + variable.group(1), variable.group(2));
        } else if (loop.matches()) {
            for (String value : loop.group(1).split(" ", -1)) {
                follow(loop.group(2).replace("$X", value));
            }
        } else if (wait.matches()) {
            eventually(line, () -> concordat(words(wait.group(1))).out().contains(wait.group(2)));
        } else if (line.startsWith("agree ")) {
            for (String by : List.of("a/admin # exits with 9", "b/admin # exits with 9", "c/admin")) {
                follow(line.replaceFirst("agree", "concordat") + " --cluster " + by);
            }
        } else {
            Matcher command = COMMAND.matcher(line);
            assertThat(command.matches()).isTrue();
            String printed =
                    run(words(command.group(1)), command.group(4) == null ? 0 : Integer.parseInt(command.group(4)));
            assertThat(printed).as(line).contains(Objects.requireNonNullElse(command.group(3), ""));
            if (command.group(2) != null) {
                Files.writeString(home.resolve(command.group(2)), printed);
            }
        }
    }

    private List<String> words(String command) {
        return WORD.matcher(command)
                .results()
                .map(MatchResult::group)
                .flatMap(word ->
                        variables.containsKey(word) ? words(variables.get(word)).stream() : Stream.of(placed(word)))
                .toList();
    }

    private String placed(String word) {
        if (word.contains("=127.0.0.1:")) {
            return word.replaceFirst("\\d+$", Integer.toString(PortAllocator.freeRun(4)));
        }
        return word.matches("auditor|.*/.*|.*\\.txt") ? home.resolve(word).toString() : word.replace("'", "");
    }

    private String run(List<String> words, int exit) throws Exception {
        switch (words.get(0)) {
            case "concordat" -> {
                return concordat(words).exits(exit).out();
            }
            case "bank" -> {
                return bank(words);
            }
            case "mkdir" -> Files.createDirectory(Path.of(words.get(1)));
            case "cp" -> {
                for (String file : words.subList(1, words.size() - 1)) {
                    Files.copy(
                            Path.of(file),
                            Path.of(words.get(words.size() - 1))
                                    .resolve(Path.of(file).getFileName()));
                }
            }
            default -> throw new AssertionError("unknown command " + words);
        }
        return "";
    }

    private static Ran concordat(List<String> words) {
        Stream<String> patience = words.contains("--cluster") ? Stream.of("--timeout", "60s") : Stream.empty();
        return Ran.concordat(Stream.concat(words.stream().skip(1), patience).toArray(String[]::new));
    }

    private String bank(List<String> words) throws ReflectiveOperationException {
        Class<?> bank = example.loadClass("example.Bank");
        Path directory = Path.of(words.get(2));
        if (words.get(1).equals("start")) {
            nodes.add((Node) bank.getMethod("start", Path.class).invoke(null, directory));
            return "";
        }
        return (String) bank.getMethod(words.get(1), Path.class, String.class).invoke(null, directory, words.get(3));
    }
}
