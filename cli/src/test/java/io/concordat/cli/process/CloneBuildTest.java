package io.concordat.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.cli.gates.SourceTree;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When {@code bin/concordat} builds a clone. Scripts stand in for Maven and for the sharing of classes. */
class CloneBuildTest {
    @TempDir
    Path clone;

    @BeforeEach
    void writeTheClone() throws Exception {
        run(
                """
                mkdir -p tools library/node/src/main cli/src/archive/libexec
                echo '  <version>0.10.0</version>' > pom.xml
                echo 'echo share >> steps' > cli/src/archive/libexec/share-classes
                cat > tools/mvn <<'END'
                #!/bin/sh
                echo maven >> steps
                mkdir -p cli/target library/node/target
                touch cli/target/concordat-cli-0.10.0.jar library/node/target/node.jar
                echo "$PWD/library/node/target/node.jar" > cli/target/classpath
                END
                chmod +x tools/mvn
                """);
    }

    @Test
    void theFirstCallUsesWhatTheInstallHasBuiltAndTheDemoSharesNoClasses() throws Exception {
        assertThat(run("mvn; launch demo")).hasContent("maven");
        assertThat(run("launch status; launch status")).hasContent("maven\nshare");
    }

    @Test
    void theFirstCallBuildsWithoutAnInstall() throws Exception {
        assertThat(run("launch status; launch status")).hasContent("maven\nshare");
    }

    @Test
    void anInstallThatIsOlderThanTheSourcesIsNotUsed() throws Exception {
        assertThat(run("mvn; touch -t 200001010000 cli/target/classpath; launch demo"))
                .hasContent("maven\nmaven");
    }

    @Test
    void aMissingJarIsBuiltAgain() throws Exception {
        assertThat(run("mvn; rm library/node/target/node.jar; launch demo")).hasContent("maven\nmaven");
    }

    @Test
    void theJarOfAnotherVersionStaysOffTheClassPath() throws Exception {
        run("mvn; touch cli/target/concordat-cli-0.9.0.jar; launch demo");

        assertThat(clone.resolve("cli/target/launch/classpath"))
                .content()
                .contains("cli-0.10.0.jar")
                .doesNotContain("cli-0.9.0.jar");
    }

    /** Returns the file that lists the expensive steps so far. */
    private Path run(String commands) throws Exception {
        Path script = SourceTree.root().resolve("cli/src/launcher/build-clone");
        new Shell(clone)
                .run("set -e; unset JAVA_HOME; PATH=$PWD/tools:$PATH; launch() { sh '" + script + "' \"$PWD\" $1; }\n"
                        + commands)
                .exits(0);
        return clone.resolve("steps");
    }
}
