package io.concordat.platform.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordat.platform.internal.PartialFile.Access;
import io.concordat.platform.internal.PartialFile.Content;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartialFileTest {
    @Test
    void aFailedWriteLeavesOnlyTheOldContent(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");
        Content failing = out -> {
            out.write('n');
            throw new IOException("No space left on device");
        };
        try (PartialFile next = PartialFile.of(file)) {
            assertThatIOException().isThrownBy(() -> next.write(failing, Access.USUAL));
        }
        assertThat(file).hasContent("old");
        assertThat(directory.toFile().list()).containsExactly("file");
    }

    @Test
    void aSecretInheritsNothingFromWhatACrashHasLeft(@TempDir Path directory) throws IOException {
        Path left = Files.writeString(directory.resolve("key.part"), "a longer content");
        Files.setPosixFilePermissions(left, PosixFilePermissions.fromString("rw-r--r--"));
        Path file = directory.resolve("key");
        try (PartialFile next = PartialFile.of(file)) {
            next.write(Content.of("new"), Access.SECRET);
            next.publish();
        }
        assertThat(file).hasContent("new");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    @Tag("root")
    void aFileThatRootReplacesKeepsItsReaders(@TempDir Path directory) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to change groups");
        Path file = Files.writeString(directory.resolve("file"), "old");
        Files.setAttribute(file, "unix:gid", 54_321);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        // As under a strict umask.
        Files.createFile(
                directory.resolve("file.part"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try (PartialFile next = PartialFile.of(file)) {
            next.write(Content.of("new"), Access.USUAL);
            next.publish();
        }
        assertThat(Files.getAttribute(file, "unix:gid")).isEqualTo(54_321);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void theWritersOfASharedFileDoNotDisturbEachOther(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("file");
        try (PartialFile first = PartialFile.ofShared(file);
                PartialFile second = PartialFile.ofShared(file)) {
            first.write(Content.of("first"), Access.USUAL);
            second.write(Content.of("second"), Access.USUAL);
            first.publish();
        }
        assertThat(file).hasContent("first");
        assertThat(directory.toFile().list()).containsExactly("file");
    }
}
