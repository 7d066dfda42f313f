package io.concordat.change.internal.parts;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;

/**
 * A configuration's list of the epochs in which its groups run. Most groups need no entry: they have last handed over
 * together, or never since their creation.
 *
 * @param writtenFor the epoch of the configuration. An administrator of release 0.5 carries the list into later ones,
 *     where it counts for nothing, so that every group hands over
 * @param oldest the epoch of each group without an entry, unless the group began later
 * @param entries by the number of the group
 */
public record GroupEpochs(long writtenFor, long oldest, SortedMap<Integer, Long> entries) {
    public static final GroupEpochs NONE = new GroupEpochs(0, 0, new TreeMap<>());

    public GroupEpochs {
        entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
    }

    /** The canonical list for the groups other than group 0; {@link #NONE} if all run in {@code epoch}. */
    public static GroupEpochs of(long epoch, Map<Integer, Long> sinceByGroup, IntToLongFunction epochOf) {
        SortedMap<Integer, Long> entries = new TreeMap<>();
        sinceByGroup.keySet().forEach(group -> entries.put(group, epochOf.applyAsLong(group)));
        long oldest = entries.values().stream().reduce(epoch, Math::min);
        sinceByGroup.forEach((group, since) -> entries.remove(group, Math.max(oldest, since)));
        return oldest == epoch ? NONE : new GroupEpochs(epoch, oldest, entries);
    }

    /** The epoch of {@code group}, which began in {@code since}, in the configuration of {@code epoch}. */
    public long epochOf(int group, long since, long epoch) {
        boolean current = epoch > 0 && writtenFor == epoch;
        return current && group != 0 ? entries.getOrDefault(group, Math.max(oldest, since)) : epoch;
    }

    /** Text for {@link ConfigurationEntries}, such as {@code 17,3,5=9,8=17}. */
    String encode() {
        return writtenFor + "," + oldest
                + entries.entrySet().stream()
                        .map(each -> "," + each.getKey() + "=" + each.getValue())
                        .collect(Collectors.joining());
    }

    /** Throws {@link IllegalArgumentException} if {@code text} is malformed. */
    static GroupEpochs decode(String text) {
        String[] numbers = text.split("[,=]", -1);
        if (numbers.length % 2 != 0) {
            throw new IllegalArgumentException("the epochs of the groups are incomplete");
        }
        SortedMap<Integer, Long> entries = new TreeMap<>();
        for (int i = 2; i < numbers.length; i += 2) {
            entries.put(Integer.valueOf(numbers[i]), Long.valueOf(numbers[i + 1]));
        }
        return new GroupEpochs(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]), entries);
    }
}
