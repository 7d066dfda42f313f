package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.GroupContext;
import io.concordat.pbft.PbftMessage.Complaints;
import io.concordat.pbft.PbftMessage.Complaints.Complaint;
import io.concordat.protocol.Event;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Behaviours that try to end the view of a correct primary, or to make a correct member leave it alone. */
final class ComplaintAbuse {
    private ComplaintAbuse() {}

    /** A complaint in the name of {@code signer}, with this replica's key. */
    static Complaint signed(ByzantineReplica replica, long view, int signer) {
        GroupContext context = replica.signer.context();
        return Complaint.sign(Objects.requireNonNull(replica.start.signer()), context, view, signer);
    }

    private static Complaints inOrder(long view, List<Complaint> complaints) {
        return new Complaints(
                view,
                complaints.stream()
                        .sorted(Comparator.comparingInt(Complaint::signer))
                        .toList());
    }

    private static int anyOther(ByzantineReplica replica) {
        return replica.others().get(replica.below(replica.others().size()));
    }

    /** B31: complains about every primary, and about views that have not begun, but only to half of the others. */
    static final class FalseComplaints extends Behaviour {
        private static final int PERCENT = 10;

        @Override
        void tick(ByzantineReplica replica) {
            if (replica.chance(PERCENT)) {
                long view = replica.view() + (replica.chance(80) ? 0 : replica.below(4));
                Complaints own = new Complaints(view, List.of(signed(replica, view, replica.start.self())));
                replica.others().stream().filter(replica::otherHalf).forEach(to -> replica.send(to, own));
            }
        }
    }

    /** B32: keeps the complaints of others, adds its own, and shows them to single members long afterwards. */
    static final class ReplayedComplaints extends Behaviour {
        private static final int KEPT = 16;
        private static final int PERCENT = 2;

        private final SortedMap<Integer, Complaint> ofView = new TreeMap<>();
        private final Sample<Complaints> old = new Sample<>(KEPT, 100);
        private long view = -1;

        @Override
        Event receive(Event event, ByzantineReplica replica) {
            if (event instanceof Event.Received received && received.message() instanceof Complaints message) {
                keep(message, replica);
            }
            return event;
        }

        private void keep(Complaints message, ByzantineReplica replica) {
            if (message.term() != view) {
                view = message.term();
                ofView.clear();
                ofView.put(replica.start.self(), signed(replica, view, replica.start.self()));
            }
            message.complaints().forEach(each -> ofView.put(each.signer(), each));
            old.add(message, replica);
            old.add(
                    inOrder(
                            view,
                            ofView.values().stream()
                                    .limit(replica.signer.faults() + 1L)
                                    .toList()),
                    replica);
        }

        @Override
        void tick(ByzantineReplica replica) {
            if (view < 0) {
                // Until another member complains, it has only its own complaint to repeat.
                keep(new Complaints(replica.view(), List.of()), replica);
            }
            if (replica.chance(PERCENT)) {
                replica.send(anyOther(replica), old.any(replica));
            }
        }
    }

    /** B33: sends proofs that count itself twice, name a stranger, or have signatures that it has made for others. */
    static final class ForgedComplaints extends Behaviour {
        private static final int PERCENT = 3;
        private static final int STRANGER = 1_000;

        @Override
        void tick(ByzantineReplica replica) {
            if (!replica.chance(PERCENT)) {
                return;
            }
            int self = replica.start.self();
            int forgery = replica.below(3);
            List<Complaint> all = new ArrayList<>(List.of(signed(replica, replica.view(), self)));
            for (int other : replica.others().subList(0, replica.signer.faults())) {
                all.add(signed(
                        replica,
                        replica.view(),
                        List.of(self, STRANGER + other, other).get(forgery)));
            }
            replica.send(anyOther(replica), inOrder(replica.view(), all));
        }
    }
}
