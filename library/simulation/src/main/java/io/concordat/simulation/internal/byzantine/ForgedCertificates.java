package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Membership;
import io.concordat.config.Settings;
import io.concordat.engine.HostSetup;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Certificates that one member can make with its own key and from the real ones. Each is wrong in one way only, so that
 * a single missing check lets it pass. Not thread-safe.
 */
final class ForgedCertificates {
    /** Added to the number of a voter, it gives a node that was never a member. */
    private static final int STRANGER = 1_000;

    private final HostSetup setup;
    private final RandomSource random;

    /** The last real certificate of each group, with its configuration. */
    private final TreeMap<Integer, EpochUpdate> newest = new TreeMap<>();

    private enum Flaw {
        ONE_SIGNATURE_LESS,
        BORROWED_NAME,
        SIGNATURE_OF_NO_VOTER,
        OTHER_GROUP,
        OTHER_END,
        OTHER_CONFIGURATION
    }

    ForgedCertificates(HostSetup setup, RandomSource random) {
        this.setup = setup;
        this.random = random;
    }

    void remember(int group, EpochUpdate real) {
        if (!real.certificates().isEmpty() && real.configuration() != null) {
            newest.put(group, new EpochUpdate(List.of(last(real)), real.configuration()));
        }
    }

    @Nullable
    EpochUpdate newest(int group) {
        return newest.get(group);
    }

    private static HandoverCertificate last(EpochUpdate update) {
        return update.certificates().get(update.certificates().size() - 1);
    }

    /** {@code real} with a flaw in its last certificate, or in its configuration. */
    EpochUpdate forged(EpochUpdate real, int group) {
        Configuration configuration = real.configuration();
        if (real.certificates().isEmpty() || configuration == null) {
            return real;
        }
        HandoverCertificate genuine = last(real);
        Handover handover = genuine.handover();
        TreeMap<Integer, Bytes> signatures = new TreeMap<>(genuine.signatures());
        Bytes own = setup.signer().sign(handover.signedBytes());
        int victim = signatures.lastKey() == setup.self() ? signatures.firstKey() : signatures.lastKey();
        switch (Flaw.values()[random.below(Flaw.values().length)]) {
            case ONE_SIGNATURE_LESS -> signatures.remove(victim);
            case BORROWED_NAME -> signatures.put(victim, own);
            case SIGNATURE_OF_NO_VOTER -> {
                signatures.remove(victim);
                boolean learner = handover.next().voter(setup.self()).isEmpty();
                signatures.put(
                        learner && !signatures.containsKey(setup.self()) ? setup.self() : victim + STRANGER, own);
            }
            case OTHER_GROUP -> {
                return ofOtherGroup(real, group);
            }
            case OTHER_END ->
                handover = new Handover(
                        handover.ended(),
                        handover.index() + 1,
                        handover.hash(),
                        handover.clusterNanos(),
                        handover.next(),
                        handover.configuration(),
                        handover.ready(),
                        handover.nextEpoch());
            case OTHER_CONFIGURATION -> configuration = configuration.withClients(List.of());
        }
        List<HandoverCertificate> all = new ArrayList<>(real.certificates());
        all.set(all.size() - 1, new HandoverCertificate(handover, signatures));
        return new EpochUpdate(all, configuration);
    }

    /** All groups have the same voters, so its signatures are valid. */
    private EpochUpdate ofOtherGroup(EpochUpdate real, int group) {
        GroupContext ended = last(real).handover().ended();
        return newest.entrySet().stream()
                .filter(other -> other.getKey() != group)
                .map(Map.Entry::getValue)
                .filter(other -> last(other).handover().ended().epoch() == ended.epoch())
                .findFirst()
                .orElseGet(() -> invented(new GroupContext(ended.cluster(), group + 1, ended.epoch())));
    }

    /** The end of an epoch that goes on. This member would be the only one of the next. */
    EpochUpdate invented(GroupContext ended) {
        Configuration next = alone(ended.epoch() + 1);
        Handover handover =
                new Handover(ended, 1, Hash.ZERO, 0, next.roster(), next.digest(), new TreeMap<>(), ended.epoch() + 1);
        Bytes own = setup.signer().sign(handover.signedBytes());
        TreeMap<Integer, Bytes> signatures = new TreeMap<>(Map.of(setup.self(), own));
        if (random.chance(0.6)) {
            int shift = random.chance(0.5) ? 0 : STRANGER;
            voters().forEach(voter -> signatures.put(voter + shift, own));
        }
        return new EpochUpdate(List.of(new HandoverCertificate(handover, signatures)), next);
    }

    private List<Integer> voters() {
        EpochUpdate known = newest.get(0);
        Membership voters =
                known == null ? setup.genesis() : last(known).handover().next().membership(0);
        return voters.members().stream().map(Membership.Member::node).toList();
    }

    private Configuration alone(long epoch) {
        ClusterMember self = new ClusterMember(setup.self(), setup.signer().publicKey(), true, "", 0, 0, "");
        return Objects.requireNonNull(new ConfigurationContents(
                        epoch,
                        Revisions.OLDEST,
                        setup.self(),
                        new Roster("raft", List.of(self)),
                        List.of(),
                        List.of(),
                        Settings.NONE)
                .configuration());
    }
}
