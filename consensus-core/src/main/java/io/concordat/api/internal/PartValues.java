package io.concordat.api.internal;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.internal.StoredValues.Format;
import io.concordat.api.internal.StoredValues.Layout;
import io.concordat.api.internal.StoredValues.Row;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The stored values of one part of a schema.
 *
 * @param part as the schema has it, to find a declared conversion; null if there can be none
 */
public record PartValues(StoredValues values, Schema.@Nullable Part part) {
    /** The values of the maps, outboxes and families of {@code schema}, and those that other parts have added to it. */
    public static List<PartValues> of(Schema schema) {
        Map<StatePlace, PartValues> byPlace = new LinkedHashMap<>();
        for (Schema.Part part : schema.parts()) {
            if (part.values() != null) {
                // A later version may create a map again with its own codecs.
                byPlace.computeIfAbsent(StatePlace.of(part.entries()), place -> plain(part))
                        .values
                        .formats()
                        .add(0, new Format(part.keys(), part.values()));
            }
        }
        List<PartValues> all = new ArrayList<>(byPlace.values());
        for (MapFamily family : schema.families()) {
            int shortest = Math.max(1, Bytes.utf8(family.prefix()).length());
            for (int length = shortest; length <= MapFamily.LONGEST_NAME; length++) {
                PartValues maps = ofFamily(schema, family, length, byPlace.keySet());
                if (maps.values.entries().first(KeyRange.all()) != null) {
                    all.add(maps);
                }
            }
        }
        schema.otherValues().forEach(other -> all.add(new PartValues(other, null)));
        return all;
    }

    private static PartValues plain(Schema.Part part) {
        Layout layout = (key, value, now) -> new Row(part.name(), key, value);
        return new PartValues(
                new StoredValues(part.kind(), part.name(), part.entries(), new ArrayList<>(), layout), part);
    }

    /** The maps whose names have one length lie next to each other, so one scan reads any number of them. */
    private static PartValues ofFamily(Schema schema, MapFamily family, int length, Set<StatePlace> created) {
        Bytes prefix = Bytes.utf8(family.prefix());
        Bytes scope = new ByteWriter(1 + length).u8(length).raw(prefix).toBytes();
        KeyedState entries = family.parent().scoped(scope);
        StatePlace place = StatePlace.of(entries);
        List<String> narrower = schema.families().stream()
                .filter(other -> StatePlace.of(other.parent()).equals(StatePlace.of(family.parent())))
                .map(MapFamily::prefix)
                .filter(other -> other.length() > family.prefix().length())
                .toList();
        int rest = length - prefix.length();
        Layout layout = (key, value, now) -> {
            if (key.length() < rest || created.contains(place.scoped(key.slice(0, rest)))) {
                return null;
            }
            String map = Bytes.concat(prefix, key.slice(0, rest)).toUtf8();
            return narrower.stream().anyMatch(map::startsWith)
                    ? null
                    : new Row(map, key.slice(rest, key.length() - rest), value);
        };
        Schema.Part part =
                new Schema.Part("map", family.prefix(), entries, family.keys(), family.values(), family.version());
        List<Format> formats = List.of(new Format(family.keys(), family.values()));
        return new PartValues(new StoredValues("map", family.prefix() + "*", entries, formats, layout), part);
    }
}
