package io.concordat.pbft;

import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Announcement;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Sends an {@link Announcement} of each proposal that stays undecided for a while, and notes those of the primary. On a
 * fast network there are none. See {@link DateBounds}.
 */
final class Announcer {
    private final PbftCore core;
    private final SlotExecution execution;
    private final Deque<Unannounced> proposals = new ArrayDeque<>();

    private record Unannounced(Statement proposal, long since) {}

    Announcer(PbftCore core, SlotExecution execution) {
        this.core = core;
        this.execution = execution;
    }

    void proposed(Statement proposal) {
        if (core.config.announces()) {
            proposals.add(new Unannounced(proposal, core.now()));
        }
    }

    void tick() {
        for (Unannounced first = proposals.peek(); first != null; first = proposals.peek()) {
            Statement proposal = first.proposal();
            if (proposal.index() > execution.executed() && proposal.view() == core.view.number()) {
                if (core.now() - first.since() < core.dates.unannouncedNanos()) {
                    return;
                }
                Announcement message = new Announcement(proposal.view(), proposal.index(), proposal.digest());
                for (int member : core.quorums.members()) {
                    if (member != core.self) {
                        core.out.send(member, message);
                    }
                }
            }
            proposals.remove();
        }
    }

    /** It may overtake the NEW-VIEW of its view, so the view need not have begun. */
    void received(int sender, Announcement message) {
        if (message.term() == core.view.number()
                && sender == core.view.primary()
                && core.slots.inWindow(message.index())) {
            core.dates.seen(message.index(), message.digest(), execution.executed());
        }
    }
}
