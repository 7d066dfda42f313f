package io.concordat.cli.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.concordat.Concordat;
import io.concordat.api.StateMachine;
import io.concordat.cli.Ran;
import io.concordat.node.internal.jars.MachineDeployment;
import io.concordat.node.internal.jars.MachineFolder;
import io.concordat.node.internal.jars.NamedMachine;
import io.concordat.node.internal.jars.NodeCode;
import io.concordat.records.RecordCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mistake in a jar or in the name of a machine is refused before anything is written. No node runs here. */
class HostingMistakesTest {
    private static final String TILL = "--machine=till=till.Till";
    private static MachineJars jars;

    @TempDir
    Path home;

    private Path jar;
    private Path cluster;

    @BeforeAll
    static void compile(@TempDir Path scratch) throws IOException {
        jars = new MachineJars(scratch);
    }

    @BeforeEach
    void writeTheJar() throws IOException {
        jar = MachineJars.write(home.resolve("my till.jar"), jars.entries());
        cluster = home.resolve("my cluster");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "till=till.Missing | ClassNotFoundException | the full name of a class",
                "till=till.Late | it is no StateMachine | extends RecordMachine",
                "till=till.Partial | it is abstract | a concrete class",
                "till=till.Needy | no constructor Needy() | a constructor without parameters",
                "till=till.Till:2 | no constructor Till(String) | CLASS:VERSION",
                "till=till.Throwing | no database | a constructor that needs nothing",
                "till=till.Static | NumberFormatException | a class that loads",
                "till.Till | names no group | GROUP=CLASS",
                "a,b=till.Till | invalid name | GROUP=CLASS",
                "main=till.Till | cannot be the name of a further group | differ",
            })
    void aWrongMachineIsRefused(String machine, String cause, String cure) {
        assertThat(refusal("--machine=" + machine)).contains(cause, cure);
    }

    @Test
    void aNameHasEachVersionOnceAndIsEitherAGroupOrAType() {
        assertThat(refusal(TILL, TILL)).contains("twice in version '1'");
        assertThat(refusal(TILL, "--type=till=till.TillV2")).contains("either --machine or --type");
    }

    @Test
    void aMissingOrDamagedJarIsRefused() throws IOException {
        String whole = Files.readString(jar, ISO_8859_1);
        Files.writeString(jar, whole.replace("hello", "jello"), ISO_8859_1);
        assertThat(refusal(TILL)).contains("till/Late.class has a wrong checksum", "build or copy it again");

        Files.writeString(jar, whole.substring(0, whole.length() / 2), ISO_8859_1);
        assertThat(refusal(TILL)).contains("is damaged, or is no jar");
        assertThat(Ran.concordat("call", "--classpath=" + jar, TILL).exits(2).err())
                .contains("is damaged, or is no jar");

        Files.delete(jar);
        assertThat(refusal(TILL)).contains("there is no jar " + jar);

        Files.createDirectory(jar);
        assertThat(refusal(TILL)).contains("jar cf");
    }

    @Test
    void aSpringBootJarAndClassesOfANewerJavaAreRefused() throws IOException {
        MachineJars.write(jar, Map.of("BOOT-INF/classes/till/Till.class", new byte[1]));
        assertThat(refusal(TILL)).contains("is a Spring Boot jar");
        assertThat(Ran.concordat("call", "--classpath=" + jar, TILL).exits(2).err())
                .contains("BOOT-INF/classes");

        byte[] newer = jars.entries().get("till/Till.class").clone();
        newer[6] = 1; // the high byte of the major version
        MachineJars.write(jar, Map.of("till/Till.class", newer));
        assertThat(refusal(TILL)).contains("UnsupportedClassVersionError", "--release");
    }

    @Test
    void bundledCopiesOfTheProgramsLibrariesAreNotUsed() throws IOException {
        var entries = jars.entries();
        for (Class<?> type : List.of(Concordat.class, StateMachine.class, RecordCodec.class, ObjectMapper.class)) {
            entries.put(type.getName().replace('.', '/') + ".class", new byte[1]);
        }
        MachineJars.write(jar, entries);

        assertThat(init(TILL).exits(0).err()).contains("contains Concordat and Jackson");
        assertThat(requests().exits(0).out()).contains("Add");
    }

    @Test
    void theLibrariesThatAManifestNamesAreStoredToo() throws IOException {
        Path library = Files.createDirectory(home.resolve("lib dir")).resolve("classes.jar");
        MachineJars.write(library, jars.entries());
        String manifest = "Manifest-Version: 1.0\nClass-Path: lib%20dir/classes.jar my%20till.jar gone.jar\n";
        MachineJars.write(jar, Map.of("META-INF/MANIFEST.MF", manifest.getBytes(ISO_8859_1)));

        init(TILL).exits(0);
        Files.delete(library);

        assertThat(requests().exits(0).out()).contains("Add");
    }

    @Test
    void aManifestThatWouldLeadTheNodesToAnOriginalIsRefused() throws IOException {
        String manifest = "Manifest-Version: 1.0\nClass-Path: file:/opt/rates.jar\n";
        MachineJars.write(jar, Map.of("META-INF/MANIFEST.MF", manifest.getBytes(ISO_8859_1)));

        assertThat(init(TILL).exits(2).err()).contains("absolute entry file:/opt/rates.jar");
    }

    @Test
    void aStarStandsForTheJarsOfADirectory() {
        assertThat(Ran.concordat("call", "--classpath=" + home + "/*", TILL)
                        .exits(0)
                        .out())
                .contains("Add");
    }

    @Test
    void machinesThatLeaveOutAGroupReplaceNothing() {
        init(TILL).exits(0);

        assertThat(Ran.concordat("cluster", "up", cluster.toString(), "--machine=tills=till.Till")
                        .exits(8)
                        .err())
                .contains("--machine till=CLASS", "Nothing was changed");
        assertThat(new MachineFolder(cluster.resolve("node-1")).read().groups()).containsExactly("till");
    }

    @Test
    void changedCodeUnderTheSameVersionReplacesNothing() throws IOException {
        NodeCode before = pretendThatAllNodesHaveStarted();
        MachineJars.write(jar, jars.withAnotherGreeting());

        assertThatThrownBy(() -> check("till.Till")).hasMessageContaining("till/Late.class has changed");
        for (String command : List.of("cluster up", "node")) {
            Path directory = command.equals("node") ? cluster.resolve("node-1") : cluster;
            String[] words = Stream.concat(
                            Stream.of(command.split(" ", -1)), Stream.of(directory.toString(), "--classpath=" + jar))
                    .toArray(String[]::new);
            assertThat(Ran.concordat(words).exits(8).err()).contains("no machine has a new version", "--same-version");
        }
        assertThat(new MachineFolder(cluster.resolve("node-1")).read()).isEqualTo(before);
    }

    @Test
    void anotherClassUnderTheSameVersionIsRefused() {
        pretendThatAllNodesHaveStarted();

        assertThatThrownBy(() -> check("till.Closed")).hasMessageContaining("till=till.Closed replaces another");
    }

    @Test
    void classesMayBeAddedAndRemovedUnderTheSameVersion() throws IOException {
        pretendThatAllNodesHaveStarted();
        var entries = jars.entries();
        entries.put("fees/Fees.class", entries.remove("till/Needy.class"));
        entries.put("git.properties", new byte[1]);
        MachineJars.write(jar, entries);

        assertThatNoException().isThrownBy(() -> check("till.Till"));
    }

    @Test
    void aVersionThatIsNotActiveYetMayBeDeployedAndCorrected() throws IOException {
        pretendThatAllNodesHaveStarted(TILL, "--machine=till=till.TillV2");
        MachineJars.write(jar, jars.withAnotherGreeting());

        assertThatNoException().isThrownBy(() -> check("till.Till", "till.TillV2"));
        assertThatNoException().as("or withdrawn").isThrownBy(() -> check("till.Till"));
    }

    @Test
    void codeWithWhichOneNodeHasStartedIsAcceptedForTheOthers() throws IOException {
        pretendThatAllNodesHaveStarted();
        MachineJars.write(jar, jars.withAnotherGreeting());
        deployment("till.Till").storeInAll(cluster);
        MachineFolder second = new MachineFolder(cluster.resolve("node-2"));
        second.markStarted(second.read());

        assertThatNoException().isThrownBy(() -> check("till.Till"));
    }

    @Test
    void aDirectoryOfNoNodeGetsNoMachines() {
        Ran.concordat("node", cluster.toString(), "--classpath=" + jar, TILL).exits(2);

        assertThat(cluster).doesNotExist();
    }

    @Test
    void damagedCopiesAreNamedAndTheOptionsRepairThem() throws IOException {
        init(TILL).exits(0);
        NodeCode given = new NodeCode(List.of(jar), List.of(NamedMachine.parse("till=till.Till", false)));

        Files.writeString(new MachineFolder(cluster).read().classPath().get(0), "other");
        assertThat(requests().exits(1).err()).contains("has changed", "--classpath JARS");
        new MachineDeployment(given).storeInAll(cluster);
        requests().exits(0);

        Files.writeString(cluster.resolve("machines/next"), "--machine till=till.TillV2\n");
        assertThat(requests().exits(1).err()).contains("was edited");
        new MachineDeployment(given).storeInAll(cluster);
        requests().exits(0);
    }

    @Test
    void aJarThatChangesAfterItsCheckIsNotStored() throws IOException {
        init(TILL).exits(0);
        NodeCode before = new MachineFolder(cluster).read();
        var entries = jars.entries();
        entries.remove("till/Needy.class");
        MachineJars.write(jar, entries);
        var deployment = new MachineDeployment(new NodeCode(List.of(jar), before.machines()));
        Files.writeString(jar, "half a build");

        assertThatThrownBy(() -> deployment.storeInAll(cluster)).hasMessageContaining("changed while it was copied");
        assertThat(new MachineFolder(cluster).read()).isEqualTo(before);
    }

    /** Returns the code of node 1. */
    private NodeCode pretendThatAllNodesHaveStarted(String... machines) {
        init(machines.length == 0 ? new String[] {TILL} : machines).exits(0);
        for (int node = 1; node <= 3; node++) {
            MachineFolder folder = new MachineFolder(cluster.resolve("node-" + node));
            folder.markStarted(folder.read());
        }
        return new MachineFolder(cluster.resolve("node-1")).read();
    }

    private MachineDeployment deployment(String... classes) {
        return new MachineDeployment(new NodeCode(
                List.of(jar),
                Stream.of(classes)
                        .map(name -> NamedMachine.parse("till=" + name, false))
                        .toList()));
    }

    private void check(String... classes) {
        MachineDeployment deployment = deployment(classes);
        deployment.requireNewVersionForChanges(cluster, deployment.requireFit(cluster));
    }

    private String refusal(String... machines) {
        String error = init(machines).exits(2).err();
        assertThat(cluster).doesNotExist();
        return error;
    }

    private Ran init(String... machines) {
        return Ran.concordat(
                Stream.concat(Stream.of("init", cluster.toString(), "--classpath=" + jar), Stream.of(machines))
                        .toArray(String[]::new));
    }

    private Ran requests() {
        return Ran.concordat("call", "--cluster=" + cluster);
    }
}
