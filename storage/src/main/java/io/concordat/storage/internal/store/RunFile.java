package io.concordat.storage.internal.store;

import io.concordat.engine.internal.state.store.RunCounter;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file {@code RUN} of a store. Earlier releases ignore it. A damaged one counts as none, and is replaced. */
record RunFile(Path file) implements RunCounter {
    @Override
    public long last() throws IOException {
        String text = Files.exists(file) ? DurableFiles.read(file) : null;
        return text == null ? 0 : Long.parseLong(text.strip());
    }

    @Override
    public void begin(long run) throws IOException {
        DurableFiles.write(file, run + "\n");
    }
}
