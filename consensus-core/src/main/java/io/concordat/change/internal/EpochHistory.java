package io.concordat.change.internal;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.crypto.Verifier;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The verified epochs of one group, from the members of epoch 0 on. Immutable.
 *
 * <p>All groups have the same members in an epoch, so clients and connections need only the history of group 0. A group
 * that began later has the certificates of group 0 up to its first epoch. Afterwards it skips the epochs that do not
 * concern it.
 */
public final class EpochHistory {
    /** With a configuration, an update stays below the smallest frame that the limits allow between nodes. */
    private static final int UPDATE_BYTES = 64 << 10;

    /** Bounds the work that one update causes. */
    public static final int UPDATE_SIGNATURES = 256;

    private final Bytes cluster;

    private final int group;
    private final long since;
    private final long floor;
    private final CertificateChain chain;
    private final @Nullable Configuration configuration;

    /** The encoding of the whole configuration, from which the charter was cut; see {@link #stored}. */
    private final @Nullable Bytes certified;

    private EpochHistory(
            EpochHistory of, int group, long since, CertificateChain chain, @Nullable Configuration configuration) {
        this.cluster = of.cluster;
        this.group = group;
        this.since = since;
        // Each configuration with the group has its floor, but a history may be without a configuration.
        Configuration naming = configuration == null ? of.configuration : configuration;
        this.floor = naming == null
                ? of.floor
                : naming.group(group).map(naming::floorOf).orElse(of.floor);
        this.chain = chain;
        this.configuration = configuration == null ? null : configuration.charterOf(group);
        this.certified = configuration == null ? null : configuration.encode();
    }

    private EpochHistory(EpochHistory stored) {
        this.cluster = stored.cluster;
        this.group = stored.group;
        this.since = stored.since;
        this.floor = stored.floor;
        this.chain = stored.chain;
        this.configuration = stored.configuration;
        this.certified = null;
    }

    /** Group 0 in epoch 0. */
    public EpochHistory(Bytes cluster, Roster first) {
        this.cluster = cluster;

        this.group = 0;
        this.since = 0;
        this.floor = 0;
        this.chain = new CertificateChain(first);
        this.certified = null;
        this.configuration = null;
    }

    /** The history of another group in its first epoch, which this one must have reached. */
    public EpochHistory forGroup(int other, long firstEpoch) {
        return new EpochHistory(
                this, other, firstEpoch, chain.at(firstEpoch), firstEpoch == epoch() ? configuration : null);
    }

    /**
     * Only some epochs of a group, from certificates that this member has verified and stored earlier. Nothing is
     * verified here, and the result is right only for the entries of those epochs. For tools; call it in epoch 0.
     *
     * @param charter the charter of the last of these epochs
     */
    public EpochHistory excerpt(GroupDefinition of, List<HandoverCertificate> some, @Nullable Configuration charter) {
        CertificateChain linked = chain;
        for (HandoverCertificate next : some) {
            linked = new CertificateChain(linked, next);
        }
        return new EpochHistory(this, of.id(), Math.min(of.since(), linked.epoch), linked, charter).stored();
    }

    /** This history as it was in an earlier epoch, without the configuration. */
    public EpochHistory upTo(long epoch) {
        return new EpochHistory(this, group, since, chain.at(epoch), null);
    }

    /**
     * This history once the log has its whole configuration, so that the heap needs only the charter. Each group may
     * be in another epoch, and each whole configuration lists all groups.
     */
    public EpochHistory stored() {
        return new EpochHistory(this);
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
        return chain.epoch;
    }

    /** The epoch of this group before {@code epoch}; 0 for epoch 0. */
    public long previous(long epoch) {
        return chain.at(epoch).previous.epoch;
    }

    /** The epoch of this group after {@code epoch}, which is below {@link #epoch()}. */
    public long following(long epoch) {
        return chain.after(epoch).epoch;
    }

    /** The epochs of this group after {@code known}, in order. */
    public LongStream epochsAfter(long known) {
        return LongStream.iterate(Math.max(0, known), each -> each < epoch(), this::following)
                .map(this::following);
    }

    /** The group's charter in the newest epoch. Null in epoch 0, which is a file, and between two updates. */
    public @Nullable Configuration configuration() {
        return configuration;
    }

    /** The whole configuration that the last certificate names. Null also if only a charter was {@link #stored}. */
    public @Nullable Configuration certified() {
        if (configuration == null
                || configuration.digest().equals(chain.certificate().handover().configuration())) {
            return configuration;
        }
        try {
            return certified == null ? null : Configuration.decode(certified);
        } catch (MalformedException e) {
            throw new IllegalStateException("a configuration that this process has encoded", e);
        }
    }

    public Roster roster() {
        return roster(epoch());
    }

    /** {@code epoch} is at most {@link #epoch()}. */
    public Roster roster(long epoch) {
        return chain.at(epoch).roster;
    }

    /** The certificate that begins {@code epoch}, which is one of this group after epoch 0. */
    public HandoverCertificate into(long epoch) {
        return chain.at(epoch).certificate();
    }

    public List<HandoverCertificate> certificates() {
        return epochsAfter(0).mapToObj(this::into).toList();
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
            epoch = previous(epoch);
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
        return after(known, certified());
    }

    /** As above, with the {@link #certified} configuration from the log. */
    public EpochUpdate after(long known, @Nullable Configuration whole) {
        List<HandoverCertificate> part = new ArrayList<>();
        ByteWriter bytes = new ByteWriter(4_096);
        int signatures = 0;
        long epoch = Math.max(0, known);
        while (epoch < epoch()) {
            epoch = following(epoch);
            signatures += into(epoch).signatures().size();
            if ((into(epoch).encode(bytes).size() > UPDATE_BYTES || signatures > UPDATE_SIGNATURES)
                    && !part.isEmpty()) {
                return new EpochUpdate(part, null);
            }
            part.add(into(epoch));
        }
        return new EpochUpdate(part, whole);
    }

    /** All of it, for a file. */
    public EpochUpdate whole() {
        return new EpochUpdate(certificates(), certified());
    }

    /**
     * Verifies and appends what is new in {@code update}. Returns this object if nothing is, or if it does not connect.
     *
     * @throws MalformedException for a forged certificate or configuration
     */
    public EpochHistory extend(EpochUpdate update, Verifier verifier) throws MalformedException {
        CertificateChain all = chain;
        for (HandoverCertificate next : update.certificates()) {
            long epoch = all.epoch;
            Roster voters = all.roster;
            if (next.handover().ended().epoch() == epoch) {
                String wrong =
                        next.violation(new GroupContext(cluster, epoch < since ? 0 : group, epoch), voters, verifier);
                if (wrong != null) {
                    throw new MalformedException(
                            "the certificate of epoch " + next.handover().nextEpoch() + " is invalid: " + wrong);
                }
                all = new CertificateChain(all, next);
                // A log may still hold entries of the last two epochs. The certificates of group 0 are passed on whole.
                CertificateChain old = all.previous.previous;
                if (group != 0 && old.epoch > since) {
                    old.pack();
                }
            }
        }
        Configuration offered = update.configuration();
        if (offered == null || offered.epoch() != all.epoch || all.epoch == 0) {
            return all.epoch == epoch() ? this : new EpochHistory(this, group, since, all, null);
        }
        if (!offered.digest().equals(all.certificate().handover().configuration())) {
            throw new MalformedException("the configuration of epoch " + all.epoch + " is not the certified one");
        }
        return all.epoch == epoch() && configuration != null
                ? this
                : new EpochHistory(this, group, since, all, offered);
    }
}
