package io.concordat.protocol;

/**
 * How far another member has come, by its own report. A Byzantine member may report anything.
 *
 * @param index the member needs no entry up to this index any more
 * @deprecated only {@link Protocol#progressOfVoters} returns it
 */
@Deprecated
public record MemberProgress(int node, long index) {}
