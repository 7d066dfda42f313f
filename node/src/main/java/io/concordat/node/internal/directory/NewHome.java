package io.concordat.node.internal.directory;

import io.concordat.change.internal.EpochHistory;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.NewMember;
import io.concordat.files.NodeFile;
import io.concordat.net.Ed25519Key;
import io.concordat.net.SecretFile;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.DurableFiles;
import io.concordat.storage.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes the directory of a new member, so that a crash at any step allows another attempt. */
public final class NewHome {
    private NewHome() {}

    /** The key of the member must never have run, because its data counts as new. */
    public static void write(Path directory, ClusterFile first, EpochHistory history, NewMember member)
            throws IOException {
        ConfigKeys.check(member.own().values(), ConfigKey.Scope.NODE, NodeFile.NAME);
        Path key = directory.resolve(NodeFile.KEY_FILE);
        boolean begun = Files.exists(key) && Files.size(key) > 0;
        if (Files.exists(directory.resolve(NodeFile.NAME))
                || (begun && !Ed25519Key.read(key).seed().equals(member.key().seed()))) {
            throw ConfigRefused.usage(
                    directory + " is the directory of a node already; nothing was touched", "a new or empty directory");
        }
        DurableFiles.createDirectories(directory);
        if (!begun) {
            Files.deleteIfExists(key);
            member.key().write(key);
        }
        Path client = directory.resolve(ClientFile.NAME);
        if (member.client() != null && (Files.notExists(client) || Files.size(client) == 0)) {
            Files.deleteIfExists(client);
            SecretFile.create(client, member.client().write());
        }
        Files.writeString(directory.resolve(ClusterFile.NAME), first.write());
        EpochsFile.write(directory, history);
        Path data = directory.resolve(NodeFile.DATA);
        if (!DataDirectory.isFresh(data, first.id(), member.node())) {
            DataDirectory.create(data, first.id(), member.node());
        }
        sync(directory);
        Path partial = directory.resolve(NodeFile.NAME + ".part");
        Files.writeString(partial, new NodeFile(member.node(), member.own()).write());
        DurableFiles.sync(partial);
        Files.move(partial, directory.resolve(NodeFile.NAME), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(directory);
    }

    /** Without this a power cut soon after init may take files from a cluster that has begun to run. */
    public static void sync(Path path) throws IOException {
        for (Path one : Volume.walk(path.toRealPath())) {
            DurableFiles.sync(one);
        }
    }
}
