package io.concordat.client.internal.reads;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.client.internal.link.VouchedIndex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The answers of the voters to one read that is not ordered. Only the first answer of each voter counts. */
final class ReadTally {
    private final int quorum;
    private final SortedSet<Integer> missing;
    /** Digests, because an answer may be a megabyte long. */
    private final SortedMap<Integer, Hash> answers = new TreeMap<>();

    private final SortedMap<Hash, List<Long>> positions = new TreeMap<>(Comparator.comparing(Hash::bytes));
    private int mostEqual;

    ReadTally(Collection<Integer> voters, int quorum) {
        this.quorum = quorum;
        this.missing = new TreeSet<>(voters);
    }

    /** Returns whether a quorum has now given this answer. */
    boolean answered(int voter, Bytes answer, long position) {
        if (!missing.remove(voter)) {
            return false;
        }
        Hash digest = Hash.of(answer);
        answers.put(voter, digest);
        positions.computeIfAbsent(digest, same -> new ArrayList<>()).add(position);
        int equal = Collections.frequency(answers.values(), digest);
        mostEqual = Math.max(mostEqual, equal);
        return equal >= quorum;
    }

    /** The position of the answer that a quorum has given. Less than half of a quorum is Byzantine. */
    long position() {
        List<Long> claims = Collections.max(positions.values(), Comparator.comparingInt(List::size));
        return VouchedIndex.of(claims, (claims.size() + 1) / 2).orElseThrow();
    }

    /** Whether so many answers are equal that one of them is from a correct voter. */
    boolean isVouched() {
        return mostEqual >= (quorum + 1) / 2;
    }

    void refused(int voter) {
        missing.remove(voter);
    }

    /** Whether a quorum has answered, equally or not. All voters that are still missing may be Byzantine. */
    boolean heardQuorum() {
        return answers.size() >= quorum;
    }

    /** Whether a quorum can still agree if none of {@code absent} answers. */
    boolean canAgreeWithout(Collection<Integer> absent) {
        int possible = mostEqual;
        for (int voter : missing) {
            possible += absent.contains(voter) ? 0 : 1;
        }
        return possible >= quorum;
    }

    List<Integer> missing() {
        return List.copyOf(missing);
    }
}
