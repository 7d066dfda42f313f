package io.concordat.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts on the program's thread, and reports a file that fails as a fault of the disk. */
class InterruptedFilesTest {
    @TempDir
    Path directory;

    @AfterEach
    void theThreadHasKeptItsInterrupt() {
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void anInterruptedThreadWritesSyncsAndReadsSmallFiles() throws IOException {
        Thread.currentThread().interrupt();

        FileFolder folder = FileFolder.open(directory.resolve("0"), true, new FileFolder.FreeSpace(directory, 0));
        folder.write("confirmed", Bytes.utf8("content"));
        folder.sync("confirmed");
        folder.syncNames();
        DurableFiles.write(directory.resolve("note"), "line\n");

        assertThat(folder.read("confirmed", 100)).isEqualTo(Bytes.utf8("content"));
        assertThat(DurableFiles.read(directory.resolve("note"))).isEqualTo("line\n");
    }

    @Test
    void workIsRepeatedIfAnInterruptClosesItsChannel() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        DurableFiles.write(directory.resolve("note"), "line\n");

        Uninterruptibly.onFiles(() -> {
            try (FileChannel channel = FileChannel.open(directory.resolve("note"))) {
                if (attempts.incrementAndGet() == 1) {
                    Thread.currentThread().interrupt();
                }
                assertThat(channel.size()).isPositive();
            }
        });

        assertThat(attempts).hasValue(2);
    }
}
