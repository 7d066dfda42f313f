package io.concordat.cli.check;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.jepsen.check.Knossos;
import io.concordat.jepsen.check.Knossos.KnossosMissingException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where Knossos comes from. Loads it when the first history needs it, once for all files. */
final class KnossosOptions implements AutoCloseable {
    @Option(
            names = "--knossos-classpath",
            paramLabel = "PATH",
            description = "Your own Knossos and Clojure (or CONCORDAT_KNOSSOS). Default: downloaded at the first use.")
    private @Nullable String classPath = System.getenv("CONCORDAT_KNOSSOS");

    @Option(
            names = "--knossos-repository",
            paramLabel = "URL|DIR",
            description = "A Maven repository to get Knossos from, instead of Clojure's usual ones; repeatable.")
    private List<String> repositories = new ArrayList<>();

    private @Nullable Knossos loaded;

    Knossos load(Output output) throws InterruptedException {
        if (loaded != null) {
            return loaded;
        }
        String path = classPath;
        String expected = Knossos.WANTED;
        if (path == null || path.isBlank()) {
            KnossosInstallation installation = KnossosInstallation.ofUser();
            if (!installation.exists() && !output.json()) {
                Output.say("first use of Knossos: downloading it to " + installation.directory());
            }
            path = installation.classPath(repositories);
            expected = "a complete Knossos; delete " + installation.directory() + " to download it again";
        }
        try {
            loaded = new Knossos(path);
            return loaded;
        } catch (KnossosMissingException e) {
            throw CommandFailed.usage(String.valueOf(e.getMessage()), expected);
        }
    }

    @Override
    public void close() {
        if (loaded != null) {
            loaded.close();
        }
    }
}
