package io.concordat.raft;

/** The change of role that a role asks for when it has handled an event. {@link Roles} carries it out. */
enum Transition {
    /** The role continues. */
    NONE,
    /** To a new {@code Follower}, whose election timer starts again. */
    FOLLOW,
    /** To a new round of a {@code PreCandidate}. */
    PRE_VOTE,
    /** To a {@code Candidate} in the next term. */
    ELECTION,
    /** To a {@code Candidate} that its leader has chosen as successor. */
    TAKE_OVER,
    /** To the {@code Leader} of the present term. */
    LEAD
}
