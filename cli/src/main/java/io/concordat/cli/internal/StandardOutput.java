package io.concordat.cli.internal;

import io.concordat.error.internal.Causes;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Remembers why stdout could not be written, which a {@code PrintStream} swallows. */
public final class StandardOutput extends OutputStream {
    private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    private volatile @Nullable IOException failure;

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /** Why output was lost. A reader that has had enough, as {@code head} does, loses nothing. */
    public Optional<String> lost() {
        return Optional.ofNullable(failure).map(Causes::plain).filter(cause -> !cause.contains("Broken pipe"));
    }
}
