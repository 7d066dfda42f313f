package io.concordat.pbft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;

/**
 * Everything that three honest replicas of four can do to their views, with a Byzantine one that signs whatever helps
 * and replicas that lose their state one after the other, again and again. Searched exhaustively up to a last view. A
 * violation is a replica that returns to a view below one that it left for before its loss. The Byzantine replica keeps
 * every complaint, and may show it with its own at any time.
 */
final class ViewDistanceModel {
    private static final int LAST_VIEW = 4;
    private static final int HONEST = 3;

    private final LongUnaryOperator firstView;
    private final boolean complainsAlone;
    private final Set<List<Replica>> seen = new HashSet<>();
    private final Deque<List<Replica>> open = new ArrayDeque<>();

    /**
     * @param left the highest view it ever signed a VIEW-CHANGE for; a loss of state does not take that back
     * @param view its current view; after a loss the highest one that others have reported since
     * @param answers the others that have reported theirs, one bit each; -1 while it has its state
     * @param complained the highest view that it ever complained about, -1 for none; that outlives a loss too
     */
    private record Replica(int left, int view, boolean active, int answers, int complained) {
        Replica(int left, int view, boolean active, int answers) {
            this(left, view, active, answers, -1);
        }

        boolean lost() {
            return answers >= 0;
        }
    }

    ViewDistanceModel(LongUnaryOperator firstView) {
        this(firstView, false);
    }

    /** {@code complainsAlone}: the mistake of complaining about a view that no quorum has left for. */
    ViewDistanceModel(LongUnaryOperator firstView, boolean complainsAlone) {
        this.complainsAlone = complainsAlone;
        this.firstView = firstView;
    }

    int states() {
        return seen.size();
    }

    /** A violation, or null when there is none. */
    String search() {
        Replica fresh = new Replica(0, 0, true, -1);
        reach(List.of(fresh, fresh, fresh));
        while (!open.isEmpty()) {
            List<Replica> state = open.removeFirst();
            for (int who = 0; who < HONEST; who++) {
                if (!state.get(who).lost()) {
                    changeView(state, who);
                } else if (!recover(state, who)) {
                    return "replica " + who + " returns too early in " + state;
                }
            }
        }
        return null;
    }

    private void changeView(List<Replica> state, int who) {
        Replica self = state.get(who);
        int view = self.view();
        // The Byzantine replica and two honest VIEW-CHANGEs are a quorum, one honest VIEW-CHANGE and its own are f+1.
        for (int next = self.active() ? view + 1 : view; next <= LAST_VIEW; next++) {
            if (signed(state, next) >= 2) {
                become(state, who, new Replica(self.left(), next, true, -1));
            }
        }
        boolean timesOut = self.active() || signed(state, view) >= 2;
        if (timesOut || complainsAlone) {
            become(state, who, new Replica(self.left(), view, self.active(), -1, view));
        }
        long furthest = self.active() ? firstView.applyAsLong(view) : view;
        for (int next = view + 1; next <= LAST_VIEW; next++) {
            boolean followsPrimary = next <= furthest;
            // In a log of an early release, a timeout was enough. One that has left complains about the view before, as
            // signed
            // counts.
            boolean leavesAlone = timesOut && next == view + 1;
            if (leavesAlone || followsPrimary || signed(state, next) >= 1 || complained(state, next - 1)) {
                become(state, who, new Replica(next, next, false, -1));
            }
        }
        if (state.stream().noneMatch(Replica::lost)) {
            become(state, who, new Replica(self.left(), 0, false, 0));
        }
    }

    private static boolean complained(List<Replica> state, int view) {
        return state.stream().anyMatch(r -> r.complained() >= view);
    }

    private static long signed(List<Replica> state, int view) {
        return state.stream().filter(r -> r.left() >= view).count();
    }

    /** The Byzantine replica reports view 0. Returns whether what was signed before the loss stays true. */
    private boolean recover(List<Replica> state, int who) {
        Replica self = state.get(who);
        for (int other = 0; other < HONEST; other++) {
            Replica asked = state.get(other);
            if (other != who && asked.active()) {
                int highest = Math.max(self.view(), asked.view());
                become(state, who, new Replica(self.left(), highest, false, self.answers() | 1 << other));
            }
        }
        if (Integer.bitCount(self.answers()) < HONEST - 1) {
            return true;
        }
        int first = (int) firstView.applyAsLong(self.view());
        if (first <= LAST_VIEW) {
            become(state, who, new Replica(Math.max(self.left(), first), first, false, -1));
        }
        return self.left() <= first;
    }

    private void become(List<Replica> state, int who, Replica next) {
        Replica[] all = state.toArray(Replica[]::new);
        int complained = Math.max(all[who].complained(), next.complained());
        // A complaint about a view that its signer has left adds nothing to its VIEW-CHANGE.
        all[who] = new Replica(
                next.left(), next.view(), next.active(), next.answers(), complained < next.left() ? -1 : complained);
        reach(List.of(all));
    }

    private void reach(List<Replica> state) {
        if (seen.add(state)) {
            open.addLast(state);
        }
    }
}
