package io.concordat.node.internal.directory;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.Succession;
import io.concordat.files.AddressOverrides;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.NodeEntry;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.FileErrors;
import io.concordat.files.HostAddress;
import io.concordat.files.NodeFile;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.slf4j.Logger;

/**
 * What the directory of a node says about epochs, beside its logs. The node keeps the file {@code epochs} in its data
 * directory, and a copy beside {@code cluster.toml} where it can write there. Thread-safe.
 */
public final class EpochFiles {
    private static final Logger LOG = Logs.of(EpochFiles.class);

    private final Path home;
    private final ClusterFile file;
    private final FirstEpochFile origin;
    private final EpochHistory known;
    private final AddressOverrides overrides;
    private final boolean aheadOfData;
    private boolean raised;

    private EpochFiles(Path home, ClusterFile file, FirstEpochFile origin, EpochHistory known, long inData) {
        this.home = home;
        this.file = file;
        this.origin = origin;
        this.known = known;
        this.aheadOfData = known.epoch() > inData
                && Files.exists(home.resolve(NodeFile.DATA).resolve("slots"));
        this.overrides = AddressOverrides.read(home);
    }

    /** Writes nothing. Throws {@link ConfigRefused}, also for a {@code cluster.toml} that matches no epoch. */
    public static EpochFiles read(Path home, ClusterFile file) {
        FirstEpochFile stored = FirstEpochFile.read(home.resolve(NodeFile.DATA), file.id());
        Copies copies = copies(home, stored == null ? file : stored.first());
        EpochHistory known = copies.newest();
        Configuration newest = known.configuration();
        if (newest == null) {
            return new EpochFiles(home, file, FirstEpochFile.of(file), file.history(), 0);
        }
        return new EpochFiles(
                home,
                file,
                stored == null ? FirstEpochFile.of(file) : stored.accept(file, newest),
                known,
                copies.epochInData());
    }

    /** The later of the two copies. One that is damaged does no harm while the other is there. */
    public static EpochHistory history(Path home, ClusterFile first) {
        return copies(home, first).newest();
    }

    private record Copies(EpochHistory newest, long epochInData) {}

    private static Copies copies(Path home, ClusterFile first) {
        EpochHistory newest = first.history();
        long inData = 0;
        ConfigRefused damaged = null;
        for (Path directory : List.of(home, home.resolve(NodeFile.DATA))) {
            try {
                if (Files.exists(directory.resolve(EpochsFile.NAME))) {
                    EpochHistory found = EpochsFile.read(directory, first);
                    newest = found.configuration() != null && found.epoch() > newest.epoch() ? found : newest;
                    inData = directory.equals(home) ? 0 : found.epoch();
                }
            } catch (ConfigRefused e) {
                damaged = e;
            }
        }
        if (damaged != null) {
            if (newest.epoch() == 0) {
                throw damaged;
            }
            LOG.warn("{}. The node uses its other copy of that file.", damaged.getMessage());
        }
        return new Copies(newest, inData);
    }

    /**
     * Whether the start has found its epoch only beside {@code cluster.toml}, although {@code data/} had been in use.
     * The node writes that file last, so it comes from a client, an operator or another data directory.
     */
    public boolean isAheadOfData() {
        return aheadOfData;
    }

    /** {@code cluster.toml} as it is now. */
    public ClusterFile file() {
        return file;
    }

    /** Epoch 0. */
    public ClusterFile first() {
        return origin.first();
    }

    /** The history at the start of the node. */
    public EpochHistory known() {
        return known;
    }

    /**
     * {@code member} at the address that this node uses for it.
     */
    public ClusterMember located(ClusterMember member, EpochHistory history) {
        return overrides.of(member).orElseGet(() -> inClusterFile(Succession.atHome(member, history), history));
    }

    /** Whether a local file has the last word on the address of {@code member}. */
    public boolean isOverridden(ClusterMember member) {
        return overrides.of(member).isPresent() || edited(member.node());
    }

    /** An override that is forgotten would hide the next move. */
    public void warnOfOverrides() {
        for (ClusterMember member : known.roster().members()) {
            overrides
                    .of(member)
                    .ifPresent(at -> LOG.warn(
                            "{} puts node {} at {}; the agreed address is {}. Change the agreed address"
                                    + " with `concordat member move`, and delete that line once both addresses are"
                                    + " equal.",
                            AddressOverrides.NAME,
                            MemberNames.shown(member),
                            new HostAddress(at.host(), at.peerPort()),
                            new HostAddress(member.host(), member.peerPort())));
        }
        for (String entry : overrides.entries().keySet()) {
            MemberNames.misreadAsNumber(
                            AddressOverrides.NAME, entry, known.roster().members())
                    .ifPresent(LOG::warn);
        }
        List<String> unused = overrides.unused(known.roster().members());
        if (!unused.isEmpty()) {
            LOG.warn("{} lists {}, but no member has such a number or name.", AddressOverrides.NAME, unused);
        }
    }

    /**
     * The way of earlier releases, which covers only the first members. An address in {@code cluster.toml} that the
     * cluster has never agreed on is a local one, such as that of a tunnel or of a cluster that has moved as a whole.
     * It overrides the agreed one, unless the member was moved and the file was not edited since.
     */
    private ClusterMember inClusterFile(ClusterMember member, EpochHistory history) {
        NodeEntry local = entry(file, member.node()).orElse(null);
        if (local == null) {
            return member;
        }
        List<ClusterMember> agreed = LongStream.rangeClosed(1, history.epoch())
                .boxed()
                .flatMap(epoch -> history.roster(epoch).member(member.node()).stream())
                .filter(each -> !Succession.awaitsSuccessor(each))
                .map(each -> member.at(each.host(), each.peerPort(), each.clientPort()))
                .distinct()
                .toList();
        ClusterMember inFile = member.at(local.host(), local.peerPort(), local.clientPort());
        return !agreed.contains(inFile) && (agreed.size() <= 1 || edited(member.node())) ? inFile : member;
    }

    /** Whether the address of {@code node} in {@code cluster.toml} was edited after the first change. */
    private boolean edited(int node) {
        return !entry(first(), node).equals(entry(file, node));
    }

    private static Optional<NodeEntry> entry(ClusterFile in, int node) {
        return in.nodes().stream().filter(entry -> entry.node() == node).findFirst();
    }

    /** Records that epoch 0 may have ended, and what it was. Synced when it returns. */
    public synchronized void raiseFormat(DataDirectory directory) throws IOException {
        if (!raised) {
            directory.markChanging();
            origin.write(directory.path());
            raised = true;
        }
    }

    public synchronized void store(DataDirectory directory, EpochHistory history) throws IOException {
        raiseFormat(directory);
        EpochsFile.write(directory.path(), history);
        DurableFiles.sync(directory.path());
        try {
            EpochsFile.write(home, history);
            DurableFiles.sync(home);
        } catch (IOException e) {
            LOG.debug("{} is only in the data directory: {}", EpochsFile.NAME, FileErrors.describe(e));
        }
    }
}
