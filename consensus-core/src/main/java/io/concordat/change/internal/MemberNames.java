package io.concordat.change.internal;

import io.concordat.change.ClusterMember;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Members as people know them: by their names where they have one, and by their numbers. */
public final class MemberNames {
    private MemberNames() {}

    /** {@code 2 (b)}, or {@code 2} for a member without a name. */
    public static String shown(ClusterMember member) {
        return member.node() + (member.name().isEmpty() ? "" : " (" + member.name() + ")");
    }

    /** As {@link #shown(ClusterMember)}, also for a node that was removed or is unknown. */
    public static String shown(@Nullable EpochHistory history, int node) {
        return history == null
                ? Integer.toString(node)
                : numbered(history, node).map(MemberNames::shown).orElse(Integer.toString(node));
    }

    /** Empty if the node has none. */
    public static String of(EpochHistory history, int node) {
        return numbered(history, node).map(ClusterMember::name).orElse("");
    }

    /** In the newest epoch that lists it. */
    public static Optional<ClusterMember> numbered(EpochHistory history, int node) {
        return newest(history, member -> member.node() == node);
    }

    /** The member that has this name, or else the last one that had it. */
    public static Optional<ClusterMember> named(EpochHistory history, String name) {
        return newest(history, member -> !name.isEmpty() && member.name().equals(name));
    }

    /** Settings and files read digits as a number. A warning if {@code text} is also the name of another member. */
    public static Optional<String> misreadAsNumber(String source, String text, List<ClusterMember> members) {
        return members.stream()
                .filter(member ->
                        isNumber(text) && member.name().equals(text) && member.node() != Integer.parseInt(text))
                .findFirst()
                .map(member ->
                        "In " + source + ", " + text + " is the number of a member. For the member with the name '"
                                + text + "', write " + member.node() + ".");
    }

    /** A peer may also have such a name. */
    public static boolean isNumber(String text) {
        return text.matches("[+-]?\\d{1,9}");
    }

    /** The first match, from the newest epoch backwards. */
    public static Optional<ClusterMember> newest(EpochHistory history, Predicate<ClusterMember> wanted) {
        return listings(history).filter(wanted).findFirst();
    }

    private static Stream<ClusterMember> listings(EpochHistory history) {
        return LongStream.iterate(history.epoch(), epoch -> epoch >= 0, epoch -> epoch - 1)
                .boxed()
                .flatMap(epoch -> history.roster(epoch).members().stream());
    }
}
