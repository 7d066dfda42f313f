package io.concordat.net.internal.trust;

import io.concordat.change.internal.Release;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.net.internal.trust.Hello.RejectReason;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Refuses nodes and clients that are too old to run beside this release. A hello shows a release before 0.10 by its
 * abilities, and names one from 0.15 on. A member in between is admitted until its status has named its release. It
 * can lie only to its own cost. Thread-safe.
 */
public final class OlderReleases {
    /** Below it, release 0.14 rejects complaints, and enters an epoch only with its first snapshot. */
    private static final int OLDEST_SHARED_REVISION = 4;

    private final CompletableFuture<IntFunction<CompletableFuture<String>>> status = new CompletableFuture<>();
    private final Map<Integer, Asked> asked = new ConcurrentHashMap<>();

    private record Asked(long incarnation, CompletableFuture<String> release) {
        boolean holdsFor(Hello theirs) {
            return incarnation == theirs.facts().start().incarnation() && !release.isCompletedExceptionally();
        }
    }

    /** {@code releaseOf} asks a member for its status, without blocking. */
    public void askBy(IntFunction<CompletableFuture<String>> releaseOf) {
        status.complete(releaseOf);
    }

    /** The release of a member that has connected. {@link #refusal} considers it once it is known. */
    public CompletableFuture<String> releaseOf(Hello member) {
        if (!member.release().isEmpty()) {
            return CompletableFuture.completedFuture(member.release());
        }
        Asked last = asked.get(member.node());
        if (last == null || !last.holdsFor(member)) {
            last = new Asked(member.facts().start().incarnation(), status.thenCompose(ask -> ask.apply(member.node())));
            asked.put(member.node(), last);
        }
        return last.release();
    }

    /**
     * Null if the other side is admitted.
     *
     * @param revision in which both would run
     */
    @Nullable
    RejectReason refusal(Hello theirs, int revision) {
        boolean member = theirs.role() == ConnectionRole.PEER;
        String node = "node " + theirs.node() + " ";
        if ((theirs.abilities() & Hello.PULSES) == 0) {
            return refused(
                    member
                            ? node + Release.refusal("0.9 or older")
                            : "the client is of release 0.9 or older. Upgrade it to " + Release.NUMBER);
        } else if (!member || !theirs.release().isEmpty()) {
            return null;
        }
        Asked last = asked.get(theirs.node());
        String release = last != null && last.release().isDone() && last.holdsFor(theirs)
                ? last.release().join()
                : "";
        if (Release.isTooOld(release)) {
            return refused(node + Release.refusal(release));
        }
        return revision >= OLDEST_SHARED_REVISION
                ? null
                : refused(node + "runs release 0.14 or older, which cannot run beside " + Release.NUMBER
                        + " in engine revision " + revision
                        + ". Start all members with 0.14 and run its `concordat upgrade` first,"
                        + " or stop all members and start them with "
                        + Release.NUMBER + ". See " + Release.PAGE);
    }

    private static RejectReason refused(String why) {
        return new RejectReason(ErrorCode.WRONG_VERSION, why);
    }
}
