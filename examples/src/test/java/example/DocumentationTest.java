package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.net.SecretFile;
import io.concordat.node.ClusterInit;
import io.concordat.node.PortAllocator;
import java.io.File;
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
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The Java blocks of the README and of {@code docs/use} are whole source files. Those of one page are the files of one
 * project, which may use the README's ledger. They are compiled as printed and run, and they print what their comments
 * say.
 */
@Tag("slow")
class DocumentationTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```java\n(.*?)^```$");
    private static final Pattern TYPE = Pattern.compile("(?m)^(?:public )?(?:final )?class (\\w+)");
    private static final Pattern PRINTS = Pattern.compile("// prints (.+)");
    private static final Pattern PEER = Pattern.compile("(=127\\.0\\.0\\.1:)75\\d0");
    private static final Path ROOT = root();
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path home;

    private static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("bin/concordat"))) {
            directory = directory.getParent();
        }
        return directory;
    }

    private static List<Path> pages(String folder) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
            return Stream.concat(
                            Stream.of(ROOT.resolve("README.md")),
                            files.filter(f -> f.toString().endsWith(".md")).sorted())
                    .toList();
        }
    }

    @Test
    void F40_everyJavaBlockCompilesAndRunsAsPrinted() throws Exception {
        List<String> arguments = new ArrayList<>(List.of("-cp", CLASS_PATH, Programs.class.getName()));
        List<String> expected = new ArrayList<>();
        for (Path page : pages("docs/use")) {
            String text = onFreePorts(Files.readString(page));
            List<String> blocks =
                    BLOCK.matcher(text).results().map(b -> b.group(1)).toList();
            if (!blocks.isEmpty()) {
                Path classes = Files.createDirectories(home.resolve("classes").resolve(page.getFileName()));
                arguments.add(classes.toString());
                arguments.add(String.join(",", compiled(page, blocks, classes)));
                blocks.forEach(
                        b -> PRINTS.matcher(b).results().map(p -> p.group(1)).forEach(expected::add));
            }
        }
        init("c", Map.of());
        writeSecret();
        assertThat(output(arguments)).contains(expected);
    }

    @Test
    void theLedgerRunsOnTheModulePath() throws Exception {
        assertThat(errorsAsModule(onFreePorts(ledger()))).isEmpty();
        writeSecret();
        assertThat(output(List.of("-p", "module" + File.pathSeparator + CLASS_PATH, "-m", "bank/bank.Ledger")))
                .contains("alice has 5");
    }

    @Test
    void aModuleCannotImportAnInternalPackage() throws IOException {
        assertThat(errorsAsModule("import io.concordat.engine.ReplicaHost;", "io.concordat.engine"))
                .isEmpty();
        assertThat(errorsAsModule("import io.concordat.engine.internal.log.RecordLog;", "io.concordat.engine"))
                .contains("not.exported");
    }

    /** Compiles one file with the module declaration of the architecture page, and further required modules. */
    private String errorsAsModule(String source, String... required) throws IOException {
        Matcher block = BLOCK.matcher(Files.readString(ROOT.resolve("docs/understand/architecture.md")));
        assertThat(block.find()).isTrue();
        String declaration = block.group(1);
        for (String module : required) {
            declaration = declaration.replace("{", "{ requires " + module + ";");
        }
        Path info = Files.writeString(home.resolve("module-info.java"), declaration);
        Path program = Files.writeString(home.resolve("Ledger.java"), "package bank;\n" + source);
        String classes = home.resolve("module").toString();
        List<String> options =
                List.of("-d", classes, "-cp", classes, "-proc:none", "-nowarn", "-XDrawDiagnostics", "-p", CLASS_PATH);
        StringWriter errors = new StringWriter();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            compiler.getTask(errors, files, null, options, null, files.getJavaFileObjects(info, program))
                    .call();
        }
        return errors.toString();
    }

    /** What the pages make with {@code concordat init}. */
    private void init(String cluster, Map<String, String> settings) throws Exception {
        int ports = PortAllocator.freeRun(30);
        new ClusterInit(home.resolve(cluster), "raft", 3, List.of("127.0.0.1"), ports, settings, false).write();
    }

    /** As the README's command, which needs openssl. */
    private void writeSecret() throws IOException {
        SecretFile.create(home.resolve("secret"), "0123456789abcdef".repeat(4) + "\n");
    }

    /** Others on this machine may use the ports in a list of peers. */
    private static String onFreePorts(String text) {
        return PEER.matcher(text).replaceAll(peer -> peer.group(1) + PortAllocator.freeRun(2));
    }

    /** They are no modules of this build, because users copy them. */
    @ParameterizedTest
    @ValueSource(strings = {"examples/ledger", "examples/tenants"})
    void aProjectToCopyCompiles(String project) throws IOException {
        compileProject(project);
    }

    @Test
    void aProtocolOfOnesOwnPassesItsTestsAndRunsInRealNodes() throws Exception {
        compileProject("examples/fixed-leader");
        String resources =
                ROOT.resolve("examples/fixed-leader/src/main/resources").toString();
        String classPath = String.join(File.pathSeparator, "project-classes", resources, CLASS_PATH);

        assertThat(output(List.of("-cp", classPath, OwnProtocol.class.getName())))
                .contains("the count is 1", "the count is 2");
    }

    private void compileProject(String project) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(ROOT.resolve(project).resolve("src"))) {
            files = all.filter(f -> f.toString().endsWith(".java")).toList();
        }
        assertThat(files).isNotEmpty();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        compile(
                project,
                compiler.getStandardFileManager(null, null, null).getJavaFileObjectsFromPaths(files),
                Files.createDirectories(home.resolve("project-classes")));
    }

    private static String ledger() throws IOException {
        return BLOCK.matcher(Files.readString(ROOT.resolve("README.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    /** The names of the classes. */
    private static List<String> compiled(Path page, List<String> blocks, Path classes) throws IOException {
        List<String> names = new ArrayList<>();
        List<JavaFileObject> sources = new ArrayList<>();
        for (String block : blocks) {
            Matcher type = TYPE.matcher(block);
            assertThat(type.find()).as("a class in %s:\n%s", page, block).isTrue();
            names.add(type.group(1));
            sources.add(source(type.group(1), block));
        }
        if (!names.contains("Ledger")) {
            sources.add(source("Ledger", ledger()));
        }
        compile(page.toString(), sources, classes);
        return names;
    }

    private static JavaFileObject source(String type, String text) {
        return new SimpleJavaFileObject(URI.create("string:///" + type + ".java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
    }

    private static void compile(String what, Iterable<? extends JavaFileObject> sources, Path classes) {
        StringWriter errors = new StringWriter();
        List<String> options = List.of("-d", classes.toString(), "-proc:none", "-cp", CLASS_PATH);
        boolean right = ToolProvider.getSystemJavaCompiler()
                .getTask(errors, null, null, options, null, sources)
                .call();
        assertThat(right).as("%s compiles: %s", what, errors).isTrue();
    }

    /** Runs {@code java} in a process whose working directory is {@link #home}. */
    private String output(List<String> arguments) throws Exception {
        // The simulator logs every fault.
        Path quiet = Files.writeString(home.resolve("quiet.xml"), "<configuration><root level='OFF'/></configuration>");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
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

    /** Runs the tests of {@code examples/fixed-leader}, and its program twice. */
    static final class OwnProtocol {
        private OwnProtocol() {}

        public static void main(String[] args) throws Exception {
            Programs.run(Class.forName("fixedleader.FixedLeaderTest"));
            Method program = Class.forName("fixedleader.ThreeNodes").getMethod("main", String[].class);
            String[] arguments = {"c", Integer.toString(PortAllocator.freeRun(30))};
            program.invoke(null, (Object) arguments);
            program.invoke(null, (Object) arguments);
            System.exit(0);
        }
    }

    /** Runs the classes of each page, while the cluster {@code c} serves. */
    static final class Programs {
        private Programs() {}

        /** {@code args}: a directory of classes and their names, and so on. */
        public static void main(String[] args) throws Exception {
            for (int node = 1; node <= 3; node++) {
                Concordat.node(Path.of("c/node-" + node)).start();
            }
            for (int i = 0; i < args.length; i += 2) {
                URL[] classes = {Path.of(args[i]).toUri().toURL()};
                ClassLoader loader = new URLClassLoader(classes);
                for (String name : args[i + 1].split(",")) {
                    long began = System.nanoTime();
                    run(loader.loadClass(name));
                    System.out.println("== " + name + " took " + (System.nanoTime() - began) / 1_000_000 + " ms");
                }
            }
            System.exit(0);
        }

        private static void run(Class<?> program) throws Exception {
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
