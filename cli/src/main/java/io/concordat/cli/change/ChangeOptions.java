package io.concordat.cli.change;

import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.ApprovalRules;
import io.concordat.change.internal.SlowOpening;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.remote.ConcordatAdmin;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The cluster, the timeout and the output: mixed into every command that changes a cluster. */
public final class ChangeOptions {
    private static final Duration USUAL = Duration.ofSeconds(30);

    @Option(
            names = "--cluster",
            paramLabel = "DIR",
            description = "The cluster's directory, with admin.toml (default: CONCORDAT_CLUSTER, or else the"
                    + " nearest directory upward that has a cluster.toml).")
    private @Nullable Path cluster;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "How long to keep trying (default 30s, and longer while a member is catching up).")
    private @Nullable Duration timeout;

    @Mixin
    public final Output output = new Output();

    Path directory() {
        return ClientOptions.reached(cluster, timeout == null ? USUAL : timeout);
    }

    /** Connects as the administrator. {@code change} is repeated after a timeout during which a member has advanced. */
    public <T> T apply(Function<ConcordatAdmin, T> change) {
        Path directory = directory();
        Duration limit = timeout == null ? USUAL : timeout;
        try (ConcordatAdmin admin = ConcordatAdmin.connect(
                        directory.resolve(ClientFile.ADMIN), directory.resolve(ClusterFile.NAME), limit);
                CatchingUp progress = new CatchingUp(output)) {
            ConcordatAdmin watched =
                    admin.onProgress(progress).allowingForOpen(timeout == null ? SlowOpening.ALLOWANCE : Duration.ZERO);
            Configuration known = admin.history().configuration();
            List<EnrolledClient> before = known == null ? admin.first().enrolled() : known.clients();
            T result = timeout == null ? progress.whileAdvancing(() -> change.apply(watched)) : change.apply(watched);
            Configuration now = admin.history().configuration();
            if (now != null) {
                key().warnIfLeftAlone(before, now);
                List<String> accepted = known == null ? List.of() : ApprovalRules.weaknesses(known);
                ApprovalRules.weaknesses(now).stream()
                        .filter(weakness -> !accepted.contains(weakness))
                        .forEach(weakness -> Output.say("WARNING: " + weakness + "."));
            }
            return result;
        } catch (ClientException e) {
            if (e.code() == ErrorCode.NOT_READY
                    && Advice.in(String.valueOf(e.getMessage())).isEmpty()) {
                throw CommandFailed.of(e).next("`concordat member ls` shows which members are down or behind.");
            }
            throw e;
        }
    }

    AdminKey key() {
        return new AdminKey(directory());
    }
}
