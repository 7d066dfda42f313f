package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.files.OutputDirectory;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A power cut may undo a new directory, with all it holds, until its parent is synced. */
class NewDirectoriesTest {
    @Test
    void theParentOfEveryNewDirectoryIsSynced(@TempDir Path temporary) throws IOException {
        Path top = temporary.toRealPath();
        Path events = top.resolve("syncs.jfr");
        try (Recording syncs = new Recording()) {
            syncs.enable("jdk.FileForce").withoutThreshold();
            syncs.start();
            OutputDirectory.fill(top.resolve("a/b"), () -> true);
            DurableFiles.createDirectories(top.resolve("a/b/c/d"));
            syncs.dump(events);
        }
        assertThat(RecordingFile.readAllEvents(events))
                .extracting(event -> event.getString("path"))
                .contains(top.toString(), top + "/a", top + "/a/b", top + "/a/b/c");
    }
}
