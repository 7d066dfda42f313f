package io.concordat.simulation.locks;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.internal.legacy.OldLockRules;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockEvent;
import io.concordat.services.lock.LockMessages.LockLimits;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.services.lock.state.Locks;
import java.util.List;
import java.util.TreeMap;

/** The lock state machine of one incarnation. It passes all replies and events to {@link LockInvariants}. */
final class ObservedLocks implements StateMachine {
    private final StateMachine locks;
    private final LockInvariants rules;
    private final Tally tally;
    private final TreeMap<Long, Bytes> tickets = new TreeMap<>();
    /** An incarnation that starts from a snapshot lacks the earlier replies, so it checks nothing. */
    private boolean blind;

    /** What all replicas of all seeds did. */
    static final class Tally {
        long commands;
        long grants;
        long waits;
        long deadlocks;
        long losses;
    }

    ObservedLocks(List<String> violations, Tally tally) {
        this(violations, tally, new Locks(LockLimits.DEFAULTS, OldLockRules::orPresent));
    }

    /** @param locks right ones, or ones with a mistake */
    ObservedLocks(List<String> violations, Tally tally, StateMachine locks) {
        this.locks = locks;
        this.rules = new LockInvariants(violations);
        this.tally = tally;
    }

    @Override
    public void open(KeyedState state) {
        state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
            blind = true;
            return false;
        });
        locks.open(state);
    }

    @Override
    public Bytes apply(Command command) {
        tally.commands++;
        Bytes reply = locks.apply(new ObservedCommand(command));
        try {
            LockCommand asked = LockMessages.decode(command.bytes(), LockLimits.DEFAULTS);
            if (!blind) {
                replied(asked, LockMessages.decodeReply(reply), command.session());
                rules.settled();
            }
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
        return reply;
    }

    private void replied(LockCommand asked, LockReply reply, Bytes session) {
        if (asked instanceof LockCommand.Acquire acquire) {
            LockOwner owner = new LockOwner(session, acquire.owner().label());
            if (reply instanceof LockReply.Held held) {
                tally.grants++;
                rules.granted(acquire.name(), owner, acquire.need(), held.fence());
                rules.promised(acquire.name(), owner, held.deadline());
            } else if (reply instanceof LockReply.Queued queued) {
                tally.waits++;
                tickets.put(queued.ticket(), acquire.name());
                rules.queued(
                        acquire.name(),
                        new LockInvariants.Wait(
                                queued.ticket(), owner, acquire.need().permits()));
            } else if (reply instanceof LockReply.Deadlock) {
                tally.deadlocks++;
                rules.refusedForDeadlock(
                        acquire.name(),
                        new LockInvariants.Wait(0, owner, acquire.need().permits()));
            }
        } else if (asked instanceof LockCommand.Renew renew && reply instanceof LockReply.Held held) {
            rules.promised(renew.name(), new LockOwner(session, renew.owner().label()), held.deadline());
        } else if (reply instanceof LockReply.Released released && released.holds() == 0) {
            if (asked instanceof LockCommand.Release release) {
                rules.released(
                        release.name(), new LockOwner(session, release.owner().label()));
            } else if (asked instanceof LockCommand.Cancel cancel) {
                rules.left(cancel.ticket());
            }
        }
    }

    /** Call this before the grants that follow from the event. */
    private void onEvent(LockEvent event, Bytes session) {
        if (event instanceof LockEvent.Granted granted) {
            tally.grants++;
            Bytes lock = tickets.getOrDefault(granted.ticket(), Bytes.utf8("?"));
            rules.granted(lock, granted.ticket(), granted.fence(), granted.deadline());
        } else if (event instanceof LockEvent.GaveUp gaveUp) {
            rules.left(gaveUp.ticket());
        } else if (event instanceof LockEvent.Lost lost) {
            tally.losses++;
            rules.lost(lost.name(), new LockOwner(session, lost.label()), lost.clusterNanos());
        }
    }

    @Override
    public Bytes query(Query query) {
        return locks.query(query);
    }

    @Override
    public void expire(Expiry due) {
        locks.expire(new ObservedExpiry(due));
        if (!blind) {
            rules.settled();
        }
    }

    @Override
    public long nextDeadline() {
        return locks.nextDeadline();
    }

    @Override
    public void sessionEnded(Bytes session, Expiry at) {
        rules.sessionEnded(session);
        locks.sessionEnded(session, new ObservedExpiry(at));
        if (!blind) {
            rules.settled();
        }
    }

    private class ObservedExpiry implements Expiry {
        private final Expiry outer;

        ObservedExpiry(Expiry outer) {
            this.outer = outer;
        }

        @Override
        public long clusterNanos() {
            return outer.clusterNanos();
        }

        @Override
        public int revision() {
            return outer.revision();
        }

        @Override
        public long sessionDeadline(Bytes session) {
            return outer.sessionDeadline(session);
        }

        @Override
        public void emit(Bytes session, Bytes event) {
            try {
                if (!blind) {
                    onEvent(LockMessages.decodeEvent(event), session);
                }
            } catch (MalformedException e) {
                throw new AssertionError(e);
            }
            outer.emit(session, event);
        }
    }

    /** A release counts before the grants that follow from it. */
    private final class ObservedCommand extends ObservedExpiry implements Command {
        private final Command outer;

        ObservedCommand(Command outer) {
            super(outer);
            this.outer = outer;
        }

        private LockCommand asked() {
            try {
                return LockMessages.decode(outer.bytes(), LockLimits.DEFAULTS);
            } catch (MalformedException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void emit(Bytes session, Bytes event) {
            if (!blind && asked() instanceof LockCommand.Release release) {
                // A release causes events only when it frees the lock.
                rules.released(
                        release.name(),
                        new LockOwner(outer.session(), release.owner().label()));
            }
            super.emit(session, event);
        }

        @Override
        public Bytes bytes() {
            return outer.bytes();
        }

        @Override
        public Bytes session() {
            return outer.session();
        }

        @Override
        public long number() {
            return outer.number();
        }

        @Override
        public Bytes clientKey() {
            return outer.clientKey();
        }

        @Override
        public boolean maySpeakFor(Bytes other) {
            return outer.maySpeakFor(other);
        }

        @Override
        public long index() {
            return outer.index();
        }
    }
}
