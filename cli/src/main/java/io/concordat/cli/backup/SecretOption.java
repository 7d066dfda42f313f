package io.concordat.cli.backup;

import io.concordat.cli.internal.Arguments;
import io.concordat.cli.internal.PathArguments;
import io.concordat.remote.internal.forming.FormSettings;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The secret of a cluster that is restored or recovered. */
final class SecretOption {
    @Option(
            names = "--secret",
            paramLabel = "FILE",
            converter = PathArguments.Source.class,
            description = "For a cluster that has formed from a secret: the file with the secret with which"
                    + " nodes join the new cluster (default: CONCORDAT_SECRET_FILE).")
    private @Nullable Path secret;

    Optional<Path> file() {
        String variable = Arguments.variable(FormSettings.SECRET_VARIABLE);
        return Optional.ofNullable(secret != null || variable.isEmpty() ? secret : Arguments.path(variable));
    }
}
