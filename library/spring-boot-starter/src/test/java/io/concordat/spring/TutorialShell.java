package io.concordat.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.system.CapturedOutput;

/**
 * Runs the commands of the tutorial in this JVM, because processes would take minutes. A program is a thread, and a
 * kill interrupts it.
 */
final class TutorialShell implements AutoCloseable {
    private final ClassLoader project;
    private final Path home;
    private final CapturedOutput output;

    /** By the variable that holds the process id. */
    private final Map<String, AutoCloseable> running = new LinkedHashMap<>();

    TutorialShell(ClassLoader project, Path home, CapturedOutput output) {
        this.project = project;
        this.home = home;
        this.output = output;
    }

    void run(String command, List<String> expected) throws Exception {
        if (command.startsWith("concordat call Add ")) {
            // This module lacks the command line, so TutorialCallsTest checks the output.
            String task = command.replaceFirst(".*\"task\":\"(\\w+)\".*", "$1");
            java(List.of("java", "jobs.Client", "c/client.toml", "add", task));
            return;
        }
        int before = output.getOut().length();
        List<String> words = List.of(command.replaceFirst("; wait .*", "").split(" "));
        switch (words.get(0)) {
            case "export" -> assertThat(command).startsWith("export CLASSPATH=");
            case "mvn" -> runTests(words.contains("test"));
            case "concordat" -> concordat(command);
            case "java" -> java(words);
            case "kill" ->
                kill(words.stream().filter(word -> word.startsWith("$")).toList());
            case "cat" -> cat(home.resolve(words.get(1)), expected.size());
            default -> throw new AssertionError("unknown command: " + command);
        }
        assertThat(withoutIndexes(output.getOut().substring(before).lines()))
                .as(command)
                .filteredOn(line -> line.contains("Job[") || line.equals("null"))
                .isEqualTo(withoutIndexes(expected.stream()));
    }

    private static List<String> withoutIndexes(Stream<String> lines) {
        return lines.map(line -> line.replaceFirst("^\\d+ ", "")).toList();
    }

    private void runTests(boolean asked) throws ReflectiveOperationException {
        Constructor<?> test = project.loadClass("jobs.JobQueueTest").getDeclaredConstructor();
        test.setAccessible(true);
        for (Method method : test.getDeclaringClass().getDeclaredMethods()) {
            if (asked && method.isAnnotationPresent(Test.class)) {
                method.setAccessible(true);
                method.invoke(test.newInstance());
            }
        }
    }

    private void concordat(String command) throws Exception {
        Path cluster = home.resolve("c");
        if (command.equals("concordat init c --group jobs")) {
            int ports = PortAllocator.freeRun(30);
            new ClusterInit(cluster, "raft", 3, List.of("127.0.0.1"), ports, Map.of("groups", "jobs"), false).write();
            return;
        }
        try (ConcordatAdmin admin = ConcordatAdmin.connect(cluster.resolve("admin.toml"))) {
            switch (command) {
                case "concordat status --cluster c" ->
                    assertThat(admin.members()).hasSize(3);
                case "concordat upgrade --cluster c" -> admin.upgrade();
                default -> throw new AssertionError("unknown command: " + command);
            }
        }
    }

    private void java(List<String> words) throws Exception {
        Class<?> program = project.loadClass(words.get(1));
        boolean background = words.contains("&");
        String[] arguments = words.subList(2, words.size() - (background ? 2 : 0)).stream()
                .map(word -> word.replaceFirst("^(c/|journal\\.txt)", home + "/$1"))
                .toArray(String[]::new);
        if (!background) {
            main(program, arguments);
            return;
        }
        String variable = "$" + words.get(words.size() - 1).replace("=$!", "");
        assertThat(running.put(variable, thread(program, arguments)))
                .as(variable)
                .isNull();
    }

    private static void main(Class<?> program, String[] arguments) throws ReflectiveOperationException {
        program.getMethod("main", String[].class).invoke(null, (Object) arguments);
    }

    private AutoCloseable thread(Class<?> program, String[] arguments) {
        int before = output.getOut().length();
        FutureTask<Boolean> untilKilled = new FutureTask<>(() -> {
            try {
                main(program, arguments);
                return false;
            } catch (InvocationTargetException e) {
                if (e.getCause() instanceof InterruptedException) {
                    return true;
                }
                throw e;
            }
        });
        boolean othersRun =
                Stream.of("$one", "$two", "$three").filter(running::containsKey).count() == 2;
        String awaited = othersRun ? arguments[0].replaceFirst(".*node-", "member ") + " is ready" : " has started";
        Thread thread = new Thread(untilKilled, program.getName());
        thread.start();
        StarterTest.await(() -> untilKilled.isDone()
                || !program.getSimpleName().equals("Member")
                || output.getOut().indexOf(awaited, before) >= 0);
        return () -> {
            // An interrupt would close the channel of a file that the program is still reading.
            StarterTest.await(() -> untilKilled.isDone() || thread.getState() == Thread.State.WAITING);
            thread.interrupt();
            assertThat(untilKilled.get())
                    .as("%s runs until it is killed", program)
                    .isTrue();
        };
    }

    private void kill(List<String> variables) throws Exception {
        for (String variable : variables) {
            Objects.requireNonNull(running.remove(variable), variable).close();
        }
    }

    private static void cat(Path file, int lines) {
        StarterTest.await(() -> lines(file).size() >= lines);
        lines(file).forEach(System.out::println);
    }

    private static List<String> lines(Path file) {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The journal was restarted twice, and has followed two upgrades. */
    void assertJournalHasEachChangeOnce() {
        Path journal = home.resolve("journal.txt");
        StarterTest.await(() -> lines(journal).stream().anyMatch(line -> line.contains("alert: backup")));
        List<String> changes = withoutIndexes(lines(journal).stream());
        assertThat(changes).filteredOn(line -> line.contains("Job[")).doesNotHaveDuplicates();
        assertThat(changes).anyMatch(line -> line.startsWith("Cancel[number=3]"));
        assertThat(changes).noneMatch(line -> line.contains("may be missing"));
    }

    @Override
    public void close() throws Exception {
        List<String> left = List.copyOf(running.keySet());
        kill(left);
        assertThat(left).as("programs that the tutorial leaves running").isEmpty();
    }
}
