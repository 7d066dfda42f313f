package io.concordat.raft;

import io.concordat.config.Membership.Member;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Protocol.Role;
import java.util.TreeSet;

/** Asks all other members, again and again, until a majority agrees, a leader appears or the time is up. */
abstract sealed class Campaign implements RoleState permits PreCandidate, Candidate {
    final RaftCore core;
    private final TreeSet<Integer> granted = new TreeSet<>();
    private long deadline;
    private long askAgainAt;

    Campaign(RaftCore core) {
        this.core = core;
    }

    /** What this role asks for, given the end of its log. */
    abstract void ask(int member, LogTail tail);

    /** What follows when a majority has agreed. */
    abstract RoleState won();

    /** No majority has agreed in time. */
    abstract void ranOut();

    @Override
    public Role role() {
        return Role.CANDIDATE;
    }

    @Override
    public void enter() {
        core.clearLeader();
        deadline = core.now() + core.electionTimeout();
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
    public void tick() {
        if (core.now() >= deadline) {
            ranOut();
            core.become(core.mayCampaign() ? new PreCandidate(core) : new Follower(core));
        } else if (core.now() >= askAgainAt && ownVoteSynced()) {
            askAll();
        }
    }

    /** Many groups without a quorum must not keep the node busy. The timer keeps its precision. */
    @Override
    public boolean idle() {
        return deadline - core.now() > core.config.idleNanos();
    }

    /** Each voter counts once, and only if it is a member. Returns whether this decides the campaign. */
    boolean granted(int voter) {
        granted.add(voter);
        boolean majority = ownVoteSynced() && core.isMajority(granted);
        if (majority) {
            core.become(won());
        }
        return majority;
    }

    @Override
    public void received(int sender, RaftMessage message) {
        if (RaftMessage.ofLeader(message)) {
            core.become(new Follower(core));
            core.role().received(sender, message);
        }
    }
}
