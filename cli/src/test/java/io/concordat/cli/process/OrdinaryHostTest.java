package io.concordat.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.internal.process.PortAllocator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** One node on a new volume, used from cron and from scripts. The tests share it to save starts. */
@Tag("process")
@Timeout(180)
class OrdinaryHostTest {
    private static final String PROGRAM = "'" + Shell.PROGRAM + "'";
    /** Without the launcher the JVM stays under the C locale, as on a host that has no other. */
    private static final String JAVA =
            "\"$JAVA_HOME/bin/java\" $CONCORDAT_JAVA_OPTIONS -cp \"$CONCORDAT_CLASSPATH\" io.concordat.cli.Main";

    private static final String OPTIONS = " --cluster ./c --timeout 60s ";

    @TempDir
    private static Path home;

    private static Shell shell;
    private static Process node;

    @BeforeAll
    static void start() throws Exception {
        shell = new Shell(home);
        Files.createDirectories(home.resolve("c/lost+found"));
        Files.createDirectories(home.resolve("c/node-1/data/lost+found"));
        shell.inProcess("init ./c --protocol Raft --nodes 1 --set jvm.heap=128m --host 127.0.0.1:"
                        + PortAllocator.freeRun(10))
                .exits(0);
        // Clients write out a default that the node leaves out.
        Files.writeString(
                home.resolve("c/cluster.toml"), "raft.election-timeout = '0.5s'\n", StandardOpenOption.APPEND);
        // Not even root can write the pid file, a home or a temporary file.
        Files.createSymbolicLink(home.resolve("c/node-1/pid"), Path.of("missing/pid"));
        node = shell.begin("XDG_CACHE_HOME= CONCORDAT_JAVA_OPTIONS+=' -Duser.home=? -Djava.io.tmpdir=c/cluster.toml"
                + " -Duser.language=fa -Duser.country=IR' exec " + PROGRAM + " node c/node-1");
        assertThat(node.inputReader(StandardCharsets.UTF_8).readLine()).startsWith("ready node=1 ");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        node.destroyForcibly().waitFor();
    }

    @Test
    void theNodeIsFoundWithoutAPidFile() {
        assertThat(shell.inProcess("cluster ps ./c -o json").exits(0).object()).containsEntry("pid", node.pid());
    }

    @Test
    void filesAreNamedWithAsciiDigits() throws Exception {
        shell.inProcess("counter add x" + OPTIONS).exits(0);
        shell.inProcess("snapshot save" + OPTIONS).exits(0);
        assertThat(home.resolve("c/node-1/data/snapshots/0")).isDirectoryContaining("glob:**/manifest-0000*");
    }

    @Test
    void namesStayText() {
        shell.inProcess("counter add @@a\nb\033[2J" + OPTIONS).exits(0);
        assertThat(shell.inProcess("counter ls @" + OPTIONS).exits(0).out()).isEqualTo("@@a\\nb\\u001b[2J = 1\n");
        assertThat(shell.inProcess("counter add z\ufffdrich -o JSON" + OPTIONS)
                        .exits(2)
                        .error())
                .containsEntry("error", "USAGE");
    }

    @Test
    void nodesCannotShareAPort() {
        assertThat(shell.inProcess("init ./d --host a,b,A:7401").exits(2).err()).contains("would share a port");
        assertThat(home.resolve("d")).doesNotExist();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void namesPathsAndArgumentsKeepTheirBytesWithoutAUtf8Locale() throws Exception {
        Files.writeString(home.resolve("show"), "printf '%s|' \"$CONCORDAT_LOCK\" \"$@\" > shown");
        shell.run("u=$'\\303\\274'; ln -s c $u; trap 'rm $u' EXIT; LC_ALL=C " + JAVA
                        + " lock run z$u --cluster $u --timeout 60s --ttl 60s"
                        + " -- sh show @show @@x '' -- -h $u $'\\374\\n' $'\\375\\n' 'a\\n'")
                .exits(0);
        assertThat(Files.readString(home.resolve("shown"), StandardCharsets.ISO_8859_1))
                .isEqualTo("z\303\274|@show|@@x||--|-h|\303\274|\374\n|\375\n|a\\n|");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theCommandGetsTheEnvironmentOfTheCaller() throws Exception {
        String out = shell.run(
                        "env -i PATH=\"$PATH\" JAVA_HOME=\"$JAVA_HOME\" CONCORDAT_CLASSPATH=\"$CONCORDAT_CLASSPATH\""
                                + " CONCORDAT_JAVA_OPTIONS=\"$CONCORDAT_JAVA_OPTIONS\""
                                + " a.b=$'\\303\\274' LC_ALL=C " + PROGRAM + " lock env --ttl 60s" + OPTIONS + "-- env")
                .exits(0)
                .out();
        assertThat(out.lines()
                        .filter(line ->
                                !line.matches("(PATH|JAVA_HOME|CONCORDAT_(CLASSPATH|JAVA_OPTIONS|FENCE|RUN))=.*")))
                .containsExactlyInAnyOrder("a.b=ü", "LC_ALL=C", "CONCORDAT_LOCK=env");
    }

    /** A JVM raises its limit of open files, and its own files take the place of closed streams. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theCommandInheritsNeitherFilesNorLimitsOfTheJvm() throws Exception {
        String job = "-- sh -c 'echo $(ulimit -Sn) $(readlink /proc/$$/fd/[012]) | tee inherited'";
        shell.run("ulimit -Sn 512; " + PROGRAM + " lock closed --ttl 60s" + OPTIONS + job + " <&- >&- 2>&-")
                .exits(0);
        assertThat(home.resolve("inherited")).hasContent("512 /dev/null /dev/null /dev/null");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aCommandThatLooksLikeAnOptionIsNotFound() throws Exception {
        shell.run("setsid -w " + PROGRAM + " lock dash --ttl 60s" + OPTIONS + "-- --wait true")
                .exits(127);
    }

    /** The pipe ends only when the last process that has it open has ended. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theCommandAndItsDescendantsEndWhenTheProgramIsKilled() throws Exception {
        Files.writeString(
                home.resolve("job"),
                """
                trap '' TERM
                (setsid sh -c 'sleep 60; echo daemon' &)
                (env -i /bin/sh -c 'sleep 60; echo orphan' &)
                echo started
                kill -9 $PPID
                sleep 60; echo command
                """);
        assertThat(shell.run("setsid " + PROGRAM + " lock killed --ttl 60s" + OPTIONS + "-- sh job | cat")
                        .out())
                .isEqualTo("started\n");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void whatTheCommandLeavesBehindIsEnded() throws Exception {
        String job = "-- sh -c 'trap \"\" TERM; (sleep 60; echo left) & exit 9'";
        assertThat(shell.run("{ " + PROGRAM + " lock left --ttl 60s --grace 0" + OPTIONS + job + "; echo $?; } | cat")
                        .out())
                .isEqualTo("9\n");
    }

    /** Needs the program script, of util-linux. */
    @Test
    @Tag("nightly")
    @EnabledOnOs(OS.LINUX)
    void theCommandKeepsTheTerminal() throws Exception {
        Files.writeString(
                home.resolve("ask"), PROGRAM + " lock tty" + OPTIONS + "-- sh -c 'echo password: > /dev/tty'");
        assertThat(shell.run("script -qec 'sh ask' /dev/null").exits(0).out()).contains("password:");
    }

    @Test
    @Tag("nightly")
    @EnabledOnOs(OS.LINUX)
    void statusFitsATerminalUnlessItIsAskedForAllColumns() throws Exception {
        Files.writeString(home.resolve("look"), "NO_COLOR=1 " + PROGRAM + " status" + OPTIONS + "$1");

        assertThat(shell.run("script -qec 'sh look' /dev/null").exits(0).out().lines())
                .anyMatch(line -> line.contains("leader"))
                .allMatch(line -> line.length() <= 100);
        assertThat(shell.run("script -qec 'sh look --wide' /dev/null").exits(0).out())
                .contains("  cpuSeconds  ");
    }
}
