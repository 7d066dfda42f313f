package io.concordat.platform.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortableFilesTest {
    /** Like those of Windows, the file system of the JDK's classes is not POSIX. */
    private static final Path NOT_POSIX = Path.of(URI.create("jrt:/java.base"));

    private final IOException denied = new AccessDeniedException("f");

    @Test
    void windowsWaitsUntilAFileIsClosed() throws IOException {
        List<IOException> open = List.of(denied, new FileSystemException("f"), new DirectoryNotEmptyException("f"));
        assertThat(after(NOT_POSIX, open)).isEqualTo("done");
    }

    @Test
    void aFileThatStaysOpenIsReported() {
        assertThatThrownBy(() -> after(NOT_POSIX, Collections.nCopies(13, denied)))
                .isSameAs(denied);
    }

    @Test
    void otherFailuresAreNotRetried() {
        assertThatThrownBy(() -> after(Path.of("posix"), List.of(denied))).isSameAs(denied);
        for (IOException e : List.of(new NoSuchFileException("f"), new AtomicMoveNotSupportedException("f", "g", ""))) {
            assertThatThrownBy(() -> after(NOT_POSIX, List.of(e))).isSameAs(e);
        }
    }

    private static String after(Path path, List<IOException> failures) throws IOException {
        Iterator<IOException> left = failures.iterator();
        return PortableFiles.onceClosed(path, () -> {
            if (left.hasNext()) {
                throw left.next();
            }
            return "done";
        });
    }
}
