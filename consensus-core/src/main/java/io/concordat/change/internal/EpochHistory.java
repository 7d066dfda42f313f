package io.concordat.change.internal;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.crypto.Verifier;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The verified epochs of one group, from the members of epoch 0 on. Immutable.
 *
 * <p>All groups have the same members in an epoch, so clients and connections need only the history of group 0. A group
 * that began later has the certificates of group 0 up to its first epoch.
 */
public final class EpochHistory {
    /** With a configuration, an update stays below the smallest frame that the limits allow between nodes. */
    private static final int UPDATE_BYTES = 64 << 10;

    /** Bounds the work that one update causes. */
    public static final int UPDATE_SIGNATURES = 256;

    /** A log may still hold entries of the last epochs. */
    private static final int UNPACKED = 2;

    private final Bytes cluster;
    private final Roster first;
    private final int group;
    private final long since;
    private final long floor;
    private final List<KeptCertificate> certificates;
    private final @Nullable Configuration configuration;

    private EpochHistory(
            EpochHistory of,
            int group,
            long since,
            List<KeptCertificate> certificates,
            @Nullable Configuration configuration) {
        this.cluster = of.cluster;
        this.first = of.first;
        this.group = group;
        this.since = since;
        // Each configuration with the group has its floor, but a history may be without a configuration.
        Configuration naming = configuration == null ? of.configuration : configuration;
        this.floor = naming == null
                ? of.floor
                : naming.group(group).map(naming::floorOf).orElse(of.floor);
        this.certificates = List.copyOf(certificates);
        this.configuration = configuration;
    }

    /** Group 0 in epoch 0. */
    public EpochHistory(Bytes cluster, Roster first) {
        this.cluster = cluster;
        this.first = first;
        this.group = 0;
        this.since = 0;
        this.floor = 0;
        this.certificates = List.of();
        this.configuration = null;
    }

    /** The history of another group in its first epoch, which this one must have reached. */
    public EpochHistory forGroup(int other, long firstEpoch) {
        return new EpochHistory(
                this,
                other,
                firstEpoch,
                certificates.subList(0, Math.toIntExact(firstEpoch)),
                firstEpoch == epoch() ? configuration : null);
    }

    /** This history as it was in an earlier epoch, without the configuration. */
    public EpochHistory upTo(long epoch) {
        return new EpochHistory(this, group, since, certificates.subList(0, Math.toIntExact(epoch)), null);
    }

    public Bytes cluster() {
        return cluster;
    }

    public int group() {
        return group;
    }

    /** The epoch in which the group began. */
    public long since() {
        return since;
    }

    /** The index after which the log of the group has begun. See {@link Configuration#floorOf}. */
    public long floor() {
        return floor;
    }

    /** The newest epoch. */
    public long epoch() {
        return certificates.size();
    }

    /** Of the newest epoch. Null in epoch 0, whose configuration is a file, and between two updates. */
    public @Nullable Configuration configuration() {
        return configuration;
    }

    public Roster roster() {
        return roster(epoch());
    }

    /** {@code epoch} is at most {@link #epoch()}. */
    public Roster roster(long epoch) {
        return epoch == 0 ? first : certificates.get(Math.toIntExact(epoch - 1)).next();
    }

    /** The certificate that begins {@code epoch}, which is 1 to {@link #epoch()}. */
    public HandoverCertificate into(long epoch) {
        return certificates.get(Math.toIntExact(epoch - 1)).certificate();
    }

    public List<HandoverCertificate> certificates() {
        return certificates.stream().map(KeptCertificate::certificate).toList();
    }

    public GroupContext context(long epoch) {
        return new GroupContext(cluster, group, epoch);
    }

    /** The entry before the first one of {@code epoch}. */
    public LogTail boundary(long epoch) {
        if (epoch > since) {
            return into(epoch).handover().boundary();
        }
        return floor == 0
                ? LogTail.EMPTY
                : new LogTail(0, floor, Hash.of(context(since).prefix()));
    }

    /** The epoch of the entry at {@code index}, as far as this history knows. */
    public long epochAt(long index) {
        long epoch = epoch();
        while (epoch > since && index <= into(epoch).handover().index()) {
            epoch--;
        }
        return epoch;
    }

    /** {@code node} as it is in {@code epoch}, or as it was in the epoch before if it has just been removed. */
    public Optional<ClusterMember> memberAround(long epoch, int node) {
        return roster(epoch).member(node).or(() -> roster(Math.max(0, epoch - 1))
                .member(node));
    }

    /** The next part for a receiver that knows {@code known}; it asks again until it has a configuration. */
    public EpochUpdate after(long known) {
        List<HandoverCertificate> part = new ArrayList<>();
        ByteWriter bytes = new ByteWriter(4_096);
        int signatures = 0;
        for (long epoch = Math.max(0, Math.min(known, epoch())) + 1; epoch <= epoch(); epoch++) {
            signatures += into(epoch).signatures().size();
            if ((into(epoch).encode(bytes).size() > UPDATE_BYTES || signatures > UPDATE_SIGNATURES)
                    && !part.isEmpty()) {
                return new EpochUpdate(part, null);
            }
            part.add(into(epoch));
        }
        return new EpochUpdate(part, configuration);
    }

    /** All of it, for a file. */
    public EpochUpdate whole() {
        return new EpochUpdate(certificates(), configuration);
    }

    /**
     * Verifies and appends what is new in {@code update}. Returns this object if nothing is, or if it does not connect.
     *
     * @throws MalformedException for a forged certificate or configuration
     */
    public EpochHistory extend(EpochUpdate update, Verifier verifier) throws MalformedException {
        List<KeptCertificate> all = new ArrayList<>(certificates);
        Roster voters = roster();
        for (HandoverCertificate next : update.certificates()) {
            long epoch = all.size();
            if (next.handover().ended().epoch() == epoch) {
                String wrong =
                        next.violation(new GroupContext(cluster, epoch < since ? 0 : group, epoch), voters, verifier);
                if (wrong != null) {
                    throw new MalformedException("the certificate of epoch " + (epoch + 1) + " is invalid: " + wrong);
                }
                KeptCertificate kept = KeptCertificate.of(next, voters);
                all.add(kept);
                voters = kept.next();
                // Those of group 0 are passed on whole, and the groups that began later share them.
                int old = all.size() - 1 - UNPACKED;
                if (group != 0 && old >= since) {
                    all.set(old, all.get(old).packed());
                }
            }
        }
        Configuration offered = update.configuration();
        if (offered == null || offered.epoch() != all.size() || all.isEmpty()) {
            return all.size() == epoch() ? this : new EpochHistory(this, group, since, all, null);
        }
        if (!offered.digest()
                .equals(all.get(all.size() - 1).certificate().handover().configuration())) {
            throw new MalformedException("the configuration of epoch " + all.size() + " is not the certified one");
        }
        return offered.equals(configuration) ? this : new EpochHistory(this, group, since, all, offered);
    }
}
