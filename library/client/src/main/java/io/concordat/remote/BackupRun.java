package io.concordat.remote;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientShutdown;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.files.BackupHead;
import io.concordat.files.BackupWriter;
import io.concordat.remote.internal.connection.ClientResources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Takes a backup, one group after the other. Blocks. */
record BackupRun(ClientResources resources, Supplier<Configuration> configuration, Duration timeout) {
    /** Earlier revisions have no etcd users, and later ones need the key of a member for a token. */
    private static final int REVISION_WITH_FORGEABLE_TOKENS = Revisions.ETCD_USERS;

    private static final int ATTEMPTS = 3;
    private static final long PAUSE_NANOS = 200_000_000;

    /** Begins again if members or versions have changed, or with other sources if a snapshot cannot be read. */
    Backup write(Path file, Consumer<String> onWarning) throws IOException {
        try (BackupWriter out = new BackupWriter(file)) {
            Map<Integer, String> failed = new TreeMap<>();
            for (int attempt = 1; ; attempt++) {
                Configuration present = present();
                try {
                    SortedMap<String, Long> indexes = write(present, out, failed);
                    warning(present).ifPresent(onWarning);
                    failed.keySet()
                            .forEach(node -> onWarning.accept("The backup is complete, but node " + node
                                    + " has failed to send a snapshot. Check its log and its disk."));
                    return new Backup(file, out.finish(), present.epoch(), indexes);
                } catch (ClientException e) {
                    if ((e.code() != ErrorCode.NOT_READY && !lostAGroup(present)) || attempt == ATTEMPTS) {
                        throw e;
                    }
                    if (!out.beginAgain()) {
                        String reason = String.valueOf(e.getMessage()).replaceFirst("^" + e.code() + ": ", "");
                        throw new ClientException(
                                e.code(),
                                Advice.with(
                                        reason,
                                        "Back up to a file, so that the backup can begin again with another member."));
                    }
                }
            }
        }
    }

    private boolean lostAGroup(Configuration saved) {
        return saved.groups().stream().anyMatch(group -> resources.hasRemoved(group.id()));
    }

    static Optional<String> warning(Configuration saved) {
        if (saved.revision() != REVISION_WITH_FORGEABLE_TOKENS
                || saved.groups().stream().noneMatch(group -> group.services().contains("etcd"))) {
            return Optional.empty();
        }
        return Optional.of("If etcd's authentication is enabled, whoever reads this backup can act as root in the"
                + " running cluster, because engine revision 4 keeps the secret of tokens in the state. Run"
                + " `concordat upgrade`, which protects earlier backups too. Until then, give root a new password"
                + " after each backup.");
    }

    /** Nodes that are starting or busy may miss the first question. */
    private Configuration present() {
        long deadline = System.nanoTime() + Durations.nanos(timeout);
        while (true) {
            try {
                return configuration.get();
            } catch (ClientException e) {
                if (e.code() != ErrorCode.NO_QUORUM || System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** {@code failed}: the sources that have dropped out so far, with the reasons. It gets further ones. */
    private SortedMap<String, Long> write(Configuration present, BackupWriter out, Map<Integer, String> failed)
            throws IOException {
        SortedMap<String, Long> indexes = new TreeMap<>();
        for (GroupDefinition group : present.groups()) {
            ClientCore client = resources.newClient(group.id(), resources.newConnections(), resources.callbacks());
            Map<Integer, String> dropped = Map.of();
            try {

                if (indexes.isEmpty()) {
                    out.head(new BackupHead(client.history().upTo(present.epoch()), present, Instant.now()));
                }
                CommonSnapshot.Found found = new CommonSnapshot(client, present, group, timeout).find(failed);
                SnapshotDownload download = new SnapshotDownload(Administration.through(client), group, found, timeout);
                dropped = download.failures();
                download.copyTo(out, present.roster().oneCorrect());
                indexes.put(group.name(), found.id().index());
            } catch (ClientException e) {
                if (!isRemoved(group)) {
                    failed.putAll(dropped);
                    throw e;
                }
                out.omitGroup();
            } finally {
                ClientShutdown.closeAll(List.of(client));
            }
        }
        return indexes;
    }

    /** A member may stop serving a group before this client has verified the removal. */
    private boolean isRemoved(GroupDefinition group) {
        if (group.id() != 0 && !resources.hasRemoved(group.id())) {
            resources.refresh();
        }
        return resources.hasRemoved(group.id());
    }
}
