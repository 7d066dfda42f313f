package io.concordat.node.internal.directory;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.settings.PbftDefences;
import io.concordat.config.Membership;
import io.concordat.config.Membership.Member;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ClusterFile.NodeEntry;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.code.ConfigurationChecks;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The beginning of a cluster whose members share a process: its id, the keys of its members, its client and its
 * administrator, and its groups. Members are numbered from 1, groups from 0.
 *
 * @param genesisEpoch 0, or 1 for a group of one that an earlier release has made
 * @param revision the revision of the engine, in the first epoch
 */
public record LocalCluster(
        Bytes id,
        List<Bytes> memberSeeds,
        Bytes clientSeed,
        Bytes adminSeed,
        List<GroupEntry> groups,
        long genesisEpoch,
        int revision) {
    public static LocalCluster create(int members, List<GroupEntry> groups) {
        return new LocalCluster(
                Ed25519Signer.newSeed().slice(0, GroupContext.CLUSTER_ID_LENGTH).compact(),
                Stream.generate(Ed25519Signer::newSeed).limit(members).toList(),
                Ed25519Signer.newSeed(),
                Ed25519Signer.newSeed(),
                groups,
                0,
                Revisions.NEWEST);
    }

    /** Groups with the machines of a program. */
    public static List<GroupEntry> numbered(List<String> names) {
        return IntStream.range(0, names.size())
                .mapToObj(id -> new GroupEntry(id, names.get(id), List.of()))
                .toList();
    }

    public List<Integer> members() {
        return IntStream.rangeClosed(1, memberSeeds.size()).boxed().toList();
    }

    public Ed25519Key key(int member) {
        return Ed25519Key.ofSeed(memberSeeds.get(member - 1));
    }

    /** Epoch 0, without addresses. {@code settings} may hold keys of a node too. */
    public ClusterFile file(String protocol, Settings settings) {
        TreeMap<String, String> agreed = new TreeMap<>();
        settings.values().forEach((name, value) -> {
            ConfigKey key = ConfigKeys.named(name);
            // Members in one process always sign, and have no connections to encrypt.
            if (key.scope() == ConfigKey.Scope.CLUSTER
                    && !ConfigKeys.OUTSIDE_SETTINGS.contains(name)
                    && !List.of("tls", "signatures").contains(name)) {
                agreed.put(name, key.portable(value));
            }
        });
        ClusterFile file = new ClusterFile(
                id,
                protocol,
                members().stream()
                        .map(member ->
                                new NodeEntry(member, "", 0, 0, key(member).publicKey()))
                        .toList(),
                List.of(Ed25519Key.ofSeed(clientSeed).publicKey()),
                List.of(Ed25519Key.ofSeed(adminSeed).publicKey()),
                groups,
                PbftDefences.ofNewCluster(Settings.of(agreed), protocol, memberSeeds.size(), revision),
                new TreeMap<>(),
                revision);
        ConfigurationChecks.ofApprovals(file.settings(), 1);
        ConfigurationChecks.ofPriorities(file.settings(), file.roster());
        return file;
    }

    /** Prepares a disk that never held anything. */
    public void format(Disk disk, int member) throws StorageException {
        Membership genesis = new Membership(
                genesisEpoch,
                members().stream()
                        .map(each -> new Member(each, key(each).publicKey()))
                        .toList(),
                List.of());
        for (GroupEntry group : groups) {
            RecordLog.format(disk, new GroupContext(id, group.id(), genesisEpoch), genesis, member);
        }
    }

    /** Secrets stay out of logs. */
    @Override
    public String toString() {
        return "cluster " + id.toHex() + " with " + groups;
    }
}
