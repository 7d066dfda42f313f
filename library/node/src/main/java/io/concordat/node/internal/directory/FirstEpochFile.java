package io.concordat.node.internal.directory;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.internal.settings.LocalOverrides;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code data/epoch-0}: {@code cluster.toml} as it was when the cluster first changed. No log holds epoch 0.
 * Later edits of {@code cluster.toml} have no effect, so they are refused: a revocation must not be ignored.
 *
 * @param accepted stands for the keys and settings of the {@code cluster.toml} that was accepted last
 */
record FirstEpochFile(ClusterFile first, String accepted) {
    private static final String NAME = "epoch-0";
    private static final String TITLE = "# concordat-first-epoch 1 ";
    private static final int LARGEST = 2 << 20;

    static FirstEpochFile of(ClusterFile first) {
        return new FirstEpochFile(first, fingerprint(first));
    }

    /** Null if there is none of this cluster. Throws {@link ConfigRefused}. */
    static @Nullable FirstEpochFile read(Path data, Bytes cluster) {
        Path file = data.resolve(NAME);
        String problem = "checksum mismatch";
        try {
            if (!Files.exists(file)) {
                return null;
            }
            String text = Files.size(file) > LARGEST ? null : DurableFiles.read(file);
            if (text != null && text.startsWith(TITLE)) {
                ClusterFile first = ClusterFile.parse(text, file.toString());
                String accepted = text.substring(TITLE.length(), text.indexOf('\n'));
                return first.id().equals(cluster) ? new FirstEpochFile(first, accepted) : null;
            }
        } catch (IOException e) {
            problem = FileErrors.describe(e);
        }
        throw new ConfigRefused(
                ErrorCode.STORAGE_FAILED,
                file + " cannot be read: " + problem,
                "no such file: the node writes it again from an unchanged " + ClusterFile.NAME);
    }

    void write(Path data) throws IOException {
        DurableFiles.write(data.resolve(NAME), TITLE + accepted + "\n" + first.write());
    }

    /** Accepts other addresses, and the keys and settings of {@code newest}. Throws {@link ConfigRefused}. */
    FirstEpochFile accept(ClusterFile now, Configuration newest) {
        String edited = null;
        if (!now.protocol().equals(first.protocol())) {
            edited = "protocol";
        } else if (!now.genesis().members().equals(first.genesis().members())) {
            edited = "[[member]]";
        } else if (!now.groups().equals(first.groups())) {
            edited = "[[group]]";
        } else if (!List.of(accepted, fingerprint(first), fingerprint(first.at(newest)))
                .contains(fingerprint(now))) {
            edited = String.join(", ", differences(now));
        }
        if (edited != null) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_CONFIGURATION,
                    Advice.with(
                            ClusterFile.NAME + " was edited (" + edited + "), but the cluster has changed while it ran"
                                    + " and is in epoch " + newest.epoch() + ". The edit would have no effect",
                            LocalOverrides.wayOutOf(edited)),
                    "the file as it was, which data/" + NAME + " shows; only addresses may differ. Then use"
                            + " `concordat config set`, `concordat client` or `concordat member`");
        }
        return new FirstEpochFile(first, fingerprint(now));
    }

    private SortedSet<String> differences(ClusterFile now) {
        SortedSet<String> keys = new TreeSet<>(now.settings().values().keySet());
        keys.addAll(first.settings().values().keySet());
        keys.removeIf(key -> ConfigKeys.same(
                key, now.settings().values().get(key), first.settings().values().get(key)));
        if (!Objects.equals(now.clients(), first.clients())) {
            keys.add("clients");
        }
        if (!Objects.equals(now.admins(), first.admins())) {
            keys.add("admins");
        }
        return keys;
    }

    private static String fingerprint(ClusterFile file) {
        StringBuilder text = new StringBuilder();
        file.enrolled().stream()
                .map(client -> client.key().toHex() + " " + client.admin() + "\n")
                .sorted()
                .forEach(text::append);
        // Without defaults, so that a release with further keys computes the same.
        ConfigKeys.explicit(file.settings()).values().forEach((key, value) -> {
            if (!ConfigKeys.same(key, value, null)) {
                text.append(key).append('=').append(value).append('\n');
            }
        });
        return Hash.of(Bytes.utf8(text.toString())).toHex();
    }
}
