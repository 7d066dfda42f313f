package io.concordat.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.cli.gates.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code bin/concordat} does before Java starts. */
@Tag("slow")
class LauncherTest {
    @TempDir
    Path directory;

    /** A file with a name that others can foresee, in a directory that they can write, is theirs to replace. */
    @Test
    void X3_aBuildPutsNothingIntoTheSharedTemporaryDirectoryButPrivateDirectories() throws Exception {
        Path signed = directory.resolve("bcprov-jdk18on.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(new Attributes.Name("Multi-Release"), "true");
        new JarOutputStream(Files.newOutputStream(signed), manifest).close();
        // Replaces the `jar` that packs: it also records what others could see at that moment.
        Path shim = Files.createDirectories(directory.resolve("shim")).resolve("jar");
        Files.writeString(
                shim, "#!/bin/bash\nls -l \"$TMPDIR\" | tail -n +2 >> \"$SEEN\"\nexec \"$JAVA_HOME/bin/jar\" \"$@\"\n");
        Files.setPosixFilePermissions(shim, PosixFilePermissions.fromString("rwx------"));
        new Shell(directory)
                .run("mkdir shared packed; export TMPDIR=$PWD/shared SEEN=$PWD/seen PATH=$PWD/shim:$PATH;"
                        + " eval \"$(sed -n '/^unsigned() {/,/^}/p' '"
                        + SourceTree.root().resolve("cli/src/launcher/build-clone") + "')\";"
                        + " unsigned '" + signed + "' \"$PWD/packed\"")
                .exits(0);
        List<String> seen = Files.readAllLines(directory.resolve("seen"));
        assertThat(seen).hasSize(2).allMatch(line -> line.startsWith("drwx------"));
        assertThat(directory.resolve("shared")).isEmptyDirectory();
        try (JarFile packed =
                new JarFile(directory.resolve("packed/bcprov-jdk18on.jar").toFile())) {
            assertThat(packed.getManifest().getMainAttributes().getValue("Multi-Release"))
                    .isEqualTo("true");
        }
    }

    @Test
    void aFullHeapEndsTheCommandsThatBuildAState() throws Exception {
        Path java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho \"$@\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        for (String command : List.of("recover", "restore")) {
            new Shell(directory)
                    .run("JAVA_HOME=$PWD/jdk CONCORDAT_CLASSPATH=none '"
                            + SourceTree.root().resolve("bin/concordat") + "' " + command + " > options")
                    .exits(0);
            assertThat(directory.resolve("options")).content().contains("-XX:+ExitOnOutOfMemoryError");
        }
    }
}
