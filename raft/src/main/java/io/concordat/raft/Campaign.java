package io.concordat.raft;

import io.concordat.config.Membership.Member;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Protocol.Role;
import java.util.TreeSet;

/** Asks all other members, again and again, until a majority agrees, a leader appears or the time is up. */
abstract class Campaign implements RoleState {
    final RaftCore core;
    private final TreeSet<Integer> granted = new TreeSet<>();
    private long deadline;
    private long askAgainAt;

    Campaign(RaftCore core) {
        this.core = core;
    }

    /** The first step of the campaign. */
    abstract Transition begin();

    /** What this role asks for, given the end of its log. */
    abstract void ask(int member, LogTail tail);

    /** What follows when a majority has agreed. */
    abstract Transition won();

    /** No majority has agreed in time. */
    abstract void ranOut();

    @Override
    public Role role() {
        return Role.CANDIDATE;
    }

    @Override
    public Transition enter() {
        core.leader.clear();
        deadline = core.now() + core.electionTimeout();
        return begin();
    }

    void askAll() {
        askAgainAt = core.now() + core.config.promptNanos();
        LogTail tail = core.log.tail();
        for (Member member : core.members().members()) {
            if (member.node() != core.self && !granted.contains(member.node())) {
                ask(member.node(), tail);
            }
        }
    }

    /** Whether this replica's own vote is durable. It counts, and is sent, only then. */
    boolean ownVoteSynced() {
        return true;
    }

    @Override
    public Transition tick() {
        if (core.now() >= deadline) {
            ranOut();
            return core.mayCampaign() ? Transition.PRE_VOTE : Transition.FOLLOW;
        }
        if (core.now() >= askAgainAt && ownVoteSynced()) {
            askAll();
        }
        return Transition.NONE;
    }

    @Override
    public void postpone(long nanos) {
        deadline += nanos;
    }

    /** Many groups without a quorum must not keep the node busy. The timer keeps its precision. */
    @Override
    public boolean idle() {
        return deadline - core.now() > core.config.mostPerTickNanos();
    }

    /** Each voter counts once, and only if it is a member. */
    Transition granted(int voter) {
        granted.add(voter);
        return ownVoteSynced() && core.isMajority(granted) ? won() : Transition.NONE;
    }
}
