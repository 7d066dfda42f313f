package io.concordat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.files.OutputFile.Content;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
class OutputFileTest {
    private final Path home;

    OutputFileTest(@TempDir Path home) {
        this.home = home;
    }

    private static void write(Path file, Content content, String text) throws IOException {
        try (OutputFile out = OutputFile.open(file, content)) {
            out.finish(text);
        }
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private Path pipe() throws Exception {
        Path pipe = home.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        return pipe;
    }

    private static <T> FutureTask<T> started(FutureTask<T> task) {
        new Thread(task).start();
        return task;
    }

    @Test
    void linksAreFollowedEvenIfTheyLeadNowhereYet() throws IOException {
        Files.createDirectory(home.resolve("far"));
        Files.createSymbolicLink(home.resolve("far/second"), Path.of("file"));
        Path link = Files.createSymbolicLink(home.resolve("first"), Path.of("far/second"));

        write(link, Content.TEXT, "one");
        write(link, Content.TEXT, "two");

        assertThat(link).isSymbolicLink();
        assertThat(home.resolve("far/file")).hasContent("two");
    }

    @Test
    void aNewFileOfDataIsPrivateAndAReplacedOneKeepsItsMode() throws IOException {
        Path file = home.resolve("file");
        write(file, Content.PRIVATE_DATA, "one");
        assertThat(mode(file)).isEqualTo("rw-------");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        write(file, Content.PRIVATE_DATA, "two");
        assertThat(mode(file)).isEqualTo("rw-r-----");
    }

    @Test
    void anUnfinishedFileLeavesTheOldOneAndNothingElse() throws IOException {
        Path file = Files.writeString(home.resolve("f".repeat(255)), "old");
        try (OutputFile out = OutputFile.open(file, Content.TEXT)) {
            assertThat(home.toFile().list()).hasSize(1);
            out.write(Bytes.wrap(new byte[2 << 20]));
        }
        assertThat(file).hasContent("old");
        assertThat(home.toFile().list()).hasSize(1);
    }

    @Test
    void whatCannotBeWrittenIsRefusedAtOnceUnderItsName() throws IOException {
        Path below = Files.createFile(home.resolve("file")).resolve("below");
        Path loop = Files.createSymbolicLink(home.resolve("loop"), Path.of("loop"));

        assertThatThrownBy(() -> OutputFile.open(home, Content.TEXT)).hasMessage(home + " is a directory");
        assertThatThrownBy(() -> OutputFile.open(home.resolve("no/file"), Content.TEXT))
                .hasMessageEndingWith("there is no directory " + home.resolve("no"));
        assertThatThrownBy(() -> OutputFile.open(below, Content.TEXT)).hasMessageStartingWith(below + ": ");
        assertThatThrownBy(() -> OutputFile.open(loop, Content.TEXT)).hasMessageContaining("too many levels");
    }

    @Test
    void aPipeIsWrittenAndReadAndStaysAPipe() throws Exception {
        Path pipe = pipe();
        String text = "0123456789".repeat(20_000);
        FutureTask<Path> writer = started(new FutureTask<>(() -> {
            write(pipe, Content.PRIVATE_DATA, text);
            return pipe;
        }));
        try (InputFile in = InputFile.open(pipe)) {
            assertThat(in.first(4).toUtf8()).isEqualTo("0123");
            assertThat(in.whole().size()).isEqualTo(text.length());
        }
        assertThat(Files.readAttributes(writer.get(), BasicFileAttributes.class).isOther())
                .isTrue();
    }

    @Test
    void aClosedPipeIsNamedAndCannotBeginAgain() throws Exception {
        Path pipe = pipe();
        FutureTask<Path> reader = started(new FutureTask<>(() -> {
            InputFile.open(pipe).close();
            return pipe;
        }));
        try (OutputFile out = OutputFile.open(pipe, Content.TEXT)) {
            assertThat(reader.get()).isEqualTo(pipe);
            out.write(Bytes.utf8("still in the buffer"));
            assertThat(out.beginAgain()).isTrue();

            assertThatThrownBy(() -> out.write(Bytes.wrap(new byte[2 << 20])))
                    .hasMessageStartingWith("cannot write " + pipe + ": ");
            assertThat(out.beginAgain()).isFalse();
        }
    }
}
