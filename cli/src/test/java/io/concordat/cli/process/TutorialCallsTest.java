package io.concordat.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.cli.Ran;
import io.concordat.node.internal.process.PortAllocator;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code TutorialTest} runs the tutorial's other commands, in a module that lacks the command line. */
@NullMarked
@Tag("slow")
class TutorialCallsTest {
    private static final Pattern CALL = Pattern.compile("(?m)^\\$ concordat (call .*)\n(.*)");

    @Test
    void theCallsPrintWhatThePageShows(@TempDir Path home) throws Exception {
        Path classes = home.resolve("target/classes");
        String source = "../examples/job-queue/src/main/java/jobs/JobQueue.java";
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", classes.toString(), source))
                .isZero();
        String ports = "--base-port=" + PortAllocator.freeRun(10);
        Ran.concordat("init", home.resolve("c").toString(), "--nodes=1", "--group=jobs", ports)
                .exits(0);
        List<MatchResult> calls = CALL.matcher(Files.readString(Path.of("../docs/tutorial.md")))
                .results()
                .toList();
        assertThat(calls).isNotEmpty();

        try (URLClassLoader project =
                        new URLClassLoader(new URL[] {classes.toUri().toURL()});
                Node node = Concordat.node(home.resolve("c/node-1"))
                        .host("jobs", (StateMachine) project.loadClass("jobs.JobQueue")
                                .getConstructor()
                                .newInstance())
                        .start()) {
            for (MatchResult call : calls) {
                assertThat(new Shell(home).concordat(call.group(1)).exits(0).out())
                        .isEqualToIgnoringNewLines(call.group(2));
            }
        }
    }
}
