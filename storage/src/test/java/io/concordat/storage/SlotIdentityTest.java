package io.concordat.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each start finds some inodes, and a time of creation that is 0 under a JDK that reports none. */
class SlotIdentityTest {
    private static final long CREATED = 1_700_000_000_123_456_789L;

    @TempDir
    Path directory;

    @Test
    void aFileIsRecognizedAfterEveryChangeOfTheJdk() throws IOException {
        long stored = start(7, 0).id();
        for (long created : new long[] {CREATED, CREATED, 0, 0, CREATED}) {
            SlotIdentity next = start(7, created);
            assertThat(next.matches(stored)).isTrue();
            stored = next.id();
        }
    }

    @Test
    void aCopyIsDetectedUnderEveryJdk() throws IOException {
        for (long before : new long[] {0, CREATED}) {
            for (long after : new long[] {0, CREATED + 5}) {
                long stored = start(7, before).id();
                assertThat(start(8, after).matches(stored)).isFalse();
            }
        }
    }

    @Test
    void theNoteInACopyDoesNotHideItsNewTimeOfCreation() throws IOException {
        long stored = start(7, CREATED).id();
        assertThat(start(7, CREATED + 5).matches(stored)).isFalse();
    }

    private SlotIdentity start(long inodes, long created) throws IOException {
        try (FileChannel channel = FileChannel.open(
                directory.resolve("0"), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return SlotIdentity.noted(inodes, created, channel);
        }
    }
}
