package io.concordat.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.cli.internal.CommandFailed;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real resolver against a repository of files. Its home is empty, so no mirror of the user applies. */
@Tag("process")
class KnossosInstallationTest {
    @TempDir
    Path home;

    private Path repository() {
        return home.resolve("a repository");
    }

    private String classPath() throws InterruptedException {
        return new KnossosInstallation(home, home.resolve("cache"))
                .classPath(List.of(repository().toString()));
    }

    private static String coordinate(String name) {
        return "<groupId>" + name + "</groupId><artifactId>" + name + "</artifactId><version>0.3.15</version>";
    }

    private void publish(String name, String more) throws IOException {
        Path directory = Files.createDirectories(repository().resolve(Path.of(name, name, "0.3.15")));
        Files.writeString(
                directory.resolve(name + "-0.3.15.pom"),
                "<project><modelVersion>4.0.0</modelVersion>" + coordinate(name) + more + "</project>");
        try (ZipOutputStream jar =
                new ZipOutputStream(Files.newOutputStream(directory.resolve(name + "-0.3.15.jar")))) {
            jar.putNextEntry(new ZipEntry(name + ".clj"));
        }
    }

    @Test
    void aFailureSaysWhatToDoAndTheNextUseKeepsKnossosWithItsDependencies() throws Exception {
        publish("knossos", "<dependencies><dependency>" + coordinate("missing") + "</dependency></dependencies>");
        assertThatThrownBy(this::classPath)
                .isInstanceOfSatisfying(CommandFailed.class, failure -> assertThat(failure.line(false))
                        .contains("knossos:knossos:0.3.15", "Could not find", "network", "CONCORDAT_KNOSSOS"));
        assertThat(home.resolve("cache/concordat")).isEmptyDirectory();

        assertThat(home.resolve(".m2")).doesNotExist();

        Files.createDirectory(home.resolve("cache/concordat/knossos-0.3.15"));
        publish("needed", "");
        Files.move(
                repository().resolve("needed"),
                Files.createDirectories(home.resolve(".m2/repository")).resolve("needed"));
        publish("knossos", "<dependencies><dependency>" + coordinate("needed") + "</dependency></dependencies>");
        String classPath = classPath();
        assertThat(new File(classPath).getParentFile().list())
                .containsExactlyInAnyOrder("knossos-knossos-0.3.15.jar", "needed-needed-0.3.15.jar");

        Files.move(repository(), home.resolve("gone"));
        Files.move(home.resolve(".m2"), home.resolve("gone too"));
        assertThat(classPath()).isEqualTo(classPath);
    }
}
