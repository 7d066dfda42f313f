package io.concordat.files;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.Revisions;
import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The sorted keys of a cluster's clients, with the names that its file gives to keys, and its engine revision. These
 * travel here because {@link ClusterFile} is a released record: a further component would break record patterns. They
 * take no part in equality.
 */
@NullMarked
final class NamedKeys extends AbstractList<Bytes> {
    private final List<Bytes> keys;
    private final SortedMap<Bytes, String> names;
    private final int revision;

    NamedKeys(List<Bytes> keys, SortedMap<Bytes, String> names, int revision) {
        this.revision = revision;
        this.keys = keys.stream().sorted().toList();
        this.names = Collections.unmodifiableSortedMap(new TreeMap<>(names));
    }

    /** Empty for any other list. */
    static SortedMap<Bytes, String> namesOf(List<Bytes> keys) {
        return keys instanceof NamedKeys named ? named.names : Collections.emptySortedMap();
    }

    static int revisionOf(List<Bytes> keys) {
        return keys instanceof NamedKeys named ? named.revision : Revisions.OLDEST;
    }

    @Override
    public Bytes get(int index) {
        return keys.get(index);
    }

    @Override
    public int size() {
        return keys.size();
    }
}
