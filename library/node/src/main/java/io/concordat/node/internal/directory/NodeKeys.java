package io.concordat.node.internal.directory;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.error.ErrorCode;
import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The private keys of a member: {@code node.key}, and those of a rotation as {@code node-HEX.key}. A new key is stored
 * twice, because the node's directory may be read-only or temporary, and its data may be lost. Thread-safe.
 */
public final class NodeKeys {
    private static final Logger LOG = Logs.of(NodeKeys.class);
    private static final String ROTATED = "node-" + "[0-9a-f]".repeat(16) + ".key";

    private final Map<Bytes, Ed25519Key> keys = new ConcurrentHashMap<>();
    private final Set<Bytes> rotated = ConcurrentHashMap.newKeySet();
    private final @Nullable Path home;

    private NodeKeys(@Nullable Path home) {
        this.home = home;
    }

    public static NodeKeys inMemory(Ed25519Key key) {
        NodeKeys one = new NodeKeys(null);
        one.keys.put(key.publicKey(), key);
        return one;
    }

    /** Throws {@link ConfigRefused} if there is no key, or one cannot be read. */
    static NodeKeys read(Path home) {
        NodeKeys all = new NodeKeys(home);
        try {
            for (Path directory : List.of(home, home.resolve(NodeFile.DATA))) {
                for (Path file : rotatedFiles(directory)) {
                    all.rotated.add(all.add(Ed25519Key.read(file)));
                }
            }
            Path first = home.resolve(NodeFile.KEY_FILE);
            if (all.keys.isEmpty() || Files.exists(first)) {
                all.add(Ed25519Key.read(first));
            }
        } catch (IOException e) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_IDENTITY,
                    "no key: " + FileErrors.describe(e) + FileErrors.ownership(e),
                    "a PEM file of mode 0600 or 0440 that this user may read");
        }
        return all;
    }

    private Bytes add(Ed25519Key key) {
        keys.put(key.publicKey(), key);
        return key.publicKey();
    }

    private static List<Path> rotatedFiles(Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(directory) && Files.isReadable(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, ROTATED)) {
                files.forEach(found::add);
            }
        }
        return found;
    }

    public @Nullable Ed25519Key find(Bytes publicKey) {
        return keys.get(publicKey);
    }

    public List<Ed25519Key> all() {
        return List.copyOf(keys.values());
    }

    /** The key of {@code member}. Throws {@link ConfigRefused} if this node does not have it. */
    public Ed25519Key of(ClusterMember member, long epoch) {
        Ed25519Key key = find(member.key());
        if (key == null) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_IDENTITY,
                    (home == null ? "this member's key" : home.resolve(NodeFile.KEY_FILE)) + " is not the key that "
                            + (epoch == 0 ? "cluster.toml" : "epoch " + epoch) + " enrols for node " + member.node(),
                    member.key().toHex());
        }
        return key;
    }

    /** A durable key that {@code node} has had in no epoch; the same one until it is enrolled. */
    public synchronized Ed25519Key unused(EpochHistory history, int node) throws IOException {
        Set<Bytes> used = enrolled(history, node, history.epoch());
        Ed25519Key key = rotated.stream()
                .filter(each -> !used.contains(each))
                .sorted()
                .findFirst()
                .map(keys::get)
                .orElseGet(() -> Ed25519Key.generate(new SecureRandom()));
        if (home != null) {
            DurableFiles.replaceSecret(home.resolve(NodeFile.DATA).resolve(name(key.publicKey())), key.pem());
            try {
                DurableFiles.replaceSecret(home.resolve(name(key.publicKey())), key.pem());
            } catch (IOException e) {
                LOG.warn(
                        "The new key is only in the data directory ({}). Copy it to {}: a node that loses it must be"
                                + " replaced.",
                        FileErrors.describe(e),
                        home.resolve(NodeFile.KEY_FILE));
            }
        }
        rotated.add(add(key));
        return key;
    }

    /** Deletes the keys that {@code node} had before {@code epoch}, which is settled. */
    public synchronized void retire(EpochHistory history, int node, long epoch) throws IOException {
        Ed25519Key present = history.roster(epoch)
                .member(node)
                .map(member -> find(member.key()))
                .orElse(null);
        Set<Bytes> old = enrolled(history, node, epoch);
        old.retainAll(keys.keySet());
        for (long later = epoch; later <= history.epoch(); later++) {
            history.roster(later).member(node).ifPresent(member -> old.remove(member.key()));
        }
        if (present == null || old.isEmpty()) {
            return;
        }
        keys.keySet().removeAll(old);
        rotated.removeAll(old);
        if (home == null) {
            return;
        }
        delete(home.resolve(NodeFile.DATA), old);
        try {
            DurableFiles.replaceSecret(home.resolve(NodeFile.KEY_FILE), present.pem());
            old.add(present.publicKey());
            delete(home, old);
        } catch (IOException e) {
            LOG.warn(
                    "{} contains a key that is no longer valid, and the node cannot replace the file ({})."
                            + " Replace it with {}.",
                    home.resolve(NodeFile.KEY_FILE),
                    FileErrors.describe(e),
                    home.resolve(NodeFile.DATA).resolve(name(present.publicKey())));
        }
    }

    private static Set<Bytes> enrolled(EpochHistory history, int node, long lastEpoch) {
        return LongStream.rangeClosed(0, lastEpoch)
                .boxed()
                .flatMap(epoch -> history.roster(epoch).member(node).stream())
                .map(ClusterMember::key)
                .collect(Collectors.toSet());
    }

    private static void delete(Path directory, Set<Bytes> publicKeys) throws IOException {
        for (Bytes key : publicKeys) {
            PortableFiles.deleteIfExists(directory.resolve(name(key)));
        }
        DurableFiles.sync(directory);
    }

    private static String name(Bytes publicKey) {
        return "node-" + publicKey.toHex().substring(0, 16) + ".key";
    }
}
