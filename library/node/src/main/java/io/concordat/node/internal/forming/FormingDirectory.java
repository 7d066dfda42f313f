package io.concordat.node.internal.forming;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.NewMember;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.platform.internal.Owner;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.remote.internal.forming.FormingAnswer;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The directory of a node that has no cluster yet, locked. Its key is in {@code forming.key}, which is deleted before
 * the node first runs. So a key that may have voted never gets a new data directory, on which it would vote again.
 */
final class FormingDirectory implements AutoCloseable {
    /** An empty file. While it is there, the node is a learner that makes itself a voter. */
    static final String JOINING = "joining";

    private static final String KEY = "forming.key";
    /** What {@link #store} leaves behind if it is interrupted. No other node has heard of it. */
    private static final List<String> UNFINISHED = List.of(
            JOINING,
            NodeFile.KEY_FILE,
            ClientFile.NAME,
            ClusterFile.NAME,
            EpochsFile.NAME,
            NodeFile.DATA + "/IDENTITY");

    private final Path home;
    private final AutoCloseable lock;
    private final Ed25519Key key;

    private FormingDirectory(Path home, AutoCloseable lock, Ed25519Key key) {
        this.home = home;
        this.lock = lock;
        this.key = key;
    }

    /** Whether {@code home} is an ordinary node directory. */
    static boolean isStored(Path home) throws IOException {
        boolean stored = Files.exists(home.resolve(NodeFile.NAME));
        if (stored && PortableFiles.deleteIfExists(home.resolve(KEY))) {
            DurableFiles.sync(home);
        }
        return stored;
    }

    /** Draws and syncs the key at the first call. Throws {@link ConfigRefused} if the directory has other files. */
    static FormingDirectory open(Path home) throws IOException {
        requireUnused(home);
        AutoCloseable lock = DataDirectory.reserve(home.resolve(NodeFile.DATA));
        try {
            // Another process may have stored a cluster before it released the lock.
            requireUnused(home);
            Path file = home.resolve(KEY);
            if (Files.notExists(file)) {
                DurableFiles.replaceSecret(
                        file, Ed25519Key.generate(new SecureRandom()).pem());
            }
            // The cluster may have enrolled the keys of an interrupted join.
            for (String name : JoinAttempt.hasBegunIn(home) ? List.<String>of() : UNFINISHED) {
                PortableFiles.deleteIfExists(home.resolve(name));
            }
            DurableFiles.sync(home);
            return new FormingDirectory(home, lock, Ed25519Key.read(file));
        } catch (IOException | RuntimeException e) {
            NodeShutdown.closeEach(lock);
            throw e;
        }
    }

    /** Whether a node has waited for a cluster in {@code home}, and has stored none. */
    static boolean onlyWaits(Path home) throws IOException {
        return Files.exists(home.resolve(KEY)) && filesOfANode(home, false).isEmpty();
    }

    private static void requireUnused(Path home) throws IOException {
        if (Files.notExists(home)) {
            return;
        }
        List<String> foreign = filesOfANode(home, Files.exists(home.resolve(KEY)));
        if (!foreign.isEmpty()) {
            throw new ConfigRefused(
                    ErrorCode.STORAGE_FAILED,
                    home + " contains " + foreign + " but no " + NodeFile.NAME + "; nothing was touched",
                    "the whole directory of a node, or an empty one");
        }
    }

    /** @param begun whether to leave out what an interrupted {@link #store} leaves behind */
    private static List<String> filesOfANode(Path home, boolean begun) throws IOException {
        List<String> foreign = new ArrayList<>();
        for (Path entry : Volume.list(home)) {
            String name = String.valueOf(entry.getFileName());
            boolean ours = name.equals(NodeFile.DATA)
                    ? holdsOnly(entry, begun ? Set.of("LOCK", "IDENTITY", "IDENTITY.part") : Set.of("LOCK"))
                    : isLeftByForming(name, begun);
            // The secret and other files of the operator may lie here.
            if (!ours && isOfANode(name)) {
                foreign.add(name);
            }
        }
        return foreign;
    }

    private static boolean isLeftByForming(String name, boolean begun) {
        return begun && UNFINISHED.contains(name);
    }

    private static boolean isOfANode(String name) {
        return UNFINISHED.contains(name)
                || List.of(NodeFile.DATA, NodeFile.NAME, ClientFile.ADMIN, "member.key")
                        .contains(name);
    }

    private static boolean holdsOnly(Path data, Set<String> names) throws IOException {
        for (Path entry : Volume.list(data)) {
            if (!names.contains(String.valueOf(entry.getFileName())) && !Volume.holdsNoFile(entry)) {
                return false;
            }
        }
        return true;
    }

    Path home() {
        return home;
    }

    Ed25519Key key() {
        return key;
    }

    /** The key with which the program that hosts the node is a client. It does not depend on the secret. */
    Ed25519Key programKey() {
        return Ed25519Key.ofSeed(
                Hash.of(Bytes.utf8("concordat/program-key/1\n"), key.seed()).bytes());
    }

    /** Makes it the ordinary directory of {@code node}. Synced when it returns. */
    void store(FormingAnswer.Formed cluster, int node, Settings own) throws IOException {
        if (cluster.history().roster().voter(node).isEmpty()) {
            DurableFiles.sync(Files.write(home.resolve(JOINING), new byte[0]));
            Owner.inherit(home.resolve(JOINING));
        }
        NewMember member = new NewMember(node, key, new ClientFile(programKey(), false), own);
        NewHome.of(home, cluster.first(), member).epochs(cluster.history()).write();
        PortableFiles.deleteIfExists(home.resolve(KEY));
        DurableFiles.sync(home);
    }

    @Override
    public void close() {
        NodeShutdown.closeEach(lock);
    }
}
