package io.concordat.client.internal.link;

import java.util.List;
import java.util.OptionalLong;

/**
 * The log index of an answer under PBFT. Correct members may name different ones, because a repeated reply and an
 * unordered read carry the sender's present index. Each of these is high enough and has been executed, and so has any
 * index between two of them. So an index counts if f+1 claims are no lower and f+1 are no higher. It takes f+1 equal
 * claims, or any 2f+1.
 */
public final class VouchedIndex {
    private VouchedIndex() {}

    /** {@code claims} has one index for each member that has given the answer; {@code oneCorrect} is f+1. */
    public static OptionalLong of(List<Long> claims, int oneCorrect) {
        if (claims.size() < oneCorrect) {
            return OptionalLong.empty();
        }
        List<Long> sorted = claims.stream().sorted().toList();
        long highEnough = sorted.get(oneCorrect - 1);
        long executed = sorted.get(sorted.size() - oneCorrect);
        return highEnough <= executed ? OptionalLong.of(executed) : OptionalLong.empty();
    }
}
