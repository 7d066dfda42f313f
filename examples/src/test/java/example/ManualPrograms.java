package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** Compiles programs of the manual, and runs them in one process beside the cluster {@code c}. */
final class ManualPrograms {
    static final Path ROOT = root();
    static final String CLASS_PATH = System.getProperty("java.class.path");

    private static final Pattern BLOCK = Pattern.compile("(?ms)^```java\n(.*?)^```$");
    private static final Pattern TYPE =
            Pattern.compile("(?m)^(?:public )?(?:final |abstract )?(?:class|interface|record) (\\w+)");
    private static final Pattern PRINTS = Pattern.compile("// prints (.+)");
    private static final Pattern PEER = Pattern.compile("(=127\\.0\\.0\\.1:)75\\d0");

    private final Path home;
    private final String classPath;
    private final List<Program> programs = new ArrayList<>();

    /**
     * @param toRun the classes whose {@code main} and tests run
     * @param prints what they must print
     */
    record Program(Path classes, List<String> toRun, List<String> prints) {}

    ManualPrograms(Path home, String classPath) {
        this.home = home;
        this.classPath = classPath;
    }

    private static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("bin/concordat"))) {
            directory = directory.getParent();
        }
        return directory;
    }

    /** The pages whose Java blocks are whole source files. */
    static List<Path> pages() throws IOException {
        return Stream.concat(Stream.of(ROOT.resolve("README.md")), files(ROOT.resolve("docs/use"), ".md").stream())
                .toList();
    }

    static List<String> blocks(Path page) throws IOException {
        return BLOCK.matcher(Files.readString(page))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** The texts of all Java files below the folder. */
    static List<String> sources(Path folder) throws IOException {
        List<String> texts = new ArrayList<>();
        for (Path file : files(folder, ".java")) {
            texts.add(Files.readString(file));
        }
        return texts;
    }

    private static List<Path> files(Path folder, String ending) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(file -> file.toString().endsWith(ending)).sorted().toList();
        }
    }

    /** The files of a page form one project, which may use the README's ledger. They print what their comments say. */
    Program compilePage(String name, List<String> files, String ledger) throws IOException {
        List<String> types = files.stream().map(ManualPrograms::type).toList();
        List<String> sources = new ArrayList<>(files);
        if (!types.contains("Ledger")) {
            sources.add(ledger);
        }
        List<String> prints = PRINTS.matcher(String.join("\n", files))
                .results()
                .map(line -> line.group(1))
                .toList();
        return new Program(compile(name, sources), types, prints);
    }

    /** Returns the directory of the classes, which is {@code name} in the working directory of the programs. */
    Path compile(String name, List<String> sources) throws IOException {
        assertThat(sources).as(name).isNotEmpty();
        Path classes = Files.createDirectories(home.resolve(name));
        StringWriter errors = new StringWriter();
        List<String> options = List.of("-d", classes.toString(), "-proc:none", "-cp", classPath);
        List<JavaFileObject> files = sources.stream()
                .map(text -> source(type(text), onFreePorts(text)))
                .toList();
        boolean right = ToolProvider.getSystemJavaCompiler()
                .getTask(errors, null, null, options, null, files)
                .call();
        assertThat(right).as("%s compiles: %s", name, errors).isTrue();
        return classes;
    }

    private static String type(String source) {
        Matcher type = TYPE.matcher(source);
        assertThat(type.find()).as("a class in:\n%s", source).isTrue();
        return type.group(1);
    }

    private static JavaFileObject source(String type, String text) {
        return new SimpleJavaFileObject(URI.create("string:///" + type + ".java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
    }

    /** Others on this machine may use the ports in a list of peers. */
    static String onFreePorts(String text) {
        return PEER.matcher(text).replaceAll(peer -> peer.group(1) + PortAllocator.freeRun(2));
    }

    void add(Program program) {
        programs.add(program);
    }

    /** Runs what was added, if anything. */
    void runAll() throws Exception {
        if (programs.isEmpty()) {
            return;
        }
        List<String> arguments = new ArrayList<>(List.of("-cp", classPath, Runner.class.getName()));
        for (Program program : programs) {
            arguments.addAll(List.of(program.classes().toString(), String.join(",", program.toRun())));
        }
        // What the pages make with `concordat init`.
        int ports = PortAllocator.freeRun(30);
        new ClusterInit(home.resolve("c"), "raft", 3, List.of("127.0.0.1"), ports, Map.of(), false).write();
        writeSecret();
        String output = output(arguments);
        programs.forEach(
                program -> program.prints().forEach(line -> assertThat(output).contains(line)));
    }

    /** As the README's command, which needs openssl. */
    void writeSecret() throws IOException {
        SecretFile.create(home.resolve("secret"), "0123456789abcdef".repeat(4) + "\n");
    }

    /** Runs {@code java} in a process whose working directory is {@link #home}. */
    String output(List<String> arguments) throws Exception {
        // The simulator logs every fault.
        Path quiet = Files.writeString(home.resolve("quiet.xml"), "<configuration><root level='OFF'/></configuration>");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + home,
                "-Dlogback.configurationFile=" + quiet));
        command.addAll(arguments);
        Path output = home.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        // Only against a hang: the programs simulate many seeds, while another module's tests use the cores.
        boolean ended = process.waitFor(10, TimeUnit.MINUTES);
        process.destroyForcibly();
        String said = Files.readString(output);
        assertThat(ended && process.exitValue() == 0).as(said).isTrue();
        return said;
    }

    /** Runs the classes of each program, while the cluster {@code c} serves. */
    static final class Runner {
        private Runner() {}

        /** {@code args}: a directory of classes and their names, and so on. */
        public static void main(String[] args) throws Exception {
            for (int node = 1; node <= 3; node++) {
                Concordat.node(Path.of("c/node-" + node)).start();
            }
            for (int i = 0; i < args.length; i += 2) {
                URL[] classes = {Path.of(args[i]).toUri().toURL()};
                ClassLoader loader = new URLClassLoader(classes);
                Thread.currentThread().setContextClassLoader(loader);
                for (String name : args[i + 1].split(",", -1)) {
                    long began = System.nanoTime();
                    run(loader.loadClass(name));
                    System.out.println("== " + name + " took " + (System.nanoTime() - began) / 1_000_000 + " ms");
                }
            }
            System.exit(0);
        }

        static void run(Class<?> program) throws Exception {
            for (Method method : program.getDeclaredMethods()) {
                if (method.getName().equals("main")) {
                    method.invoke(null, (Object) new String[0]);
                } else if (method.isAnnotationPresent(Test.class)) {
                    var constructor = program.getDeclaredConstructor();
                    constructor.setAccessible(true);
                    method.setAccessible(true);
                    method.invoke(constructor.newInstance());
                }
            }
        }
    }
}
