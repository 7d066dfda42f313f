package io.concordat.engine.internal.execution.schema;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.schema.StoredPart.Origin;
import io.concordat.engine.internal.execution.schema.UnreadParts.Use;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Compares what one build has stored with what another reads: at a start, before an upgrade, and in a user's test. */
public final class SchemaComparison {
    private final Parts stored;
    private final Parts read;
    private final List<StoredPart> converted;

    private record Parts(StoredSchema schema, Map<Bytes, List<StoredPart>> byPrefix, List<StoredPart> families) {
        Parts(StoredSchema schema) {
            this(
                    schema,
                    schema.inUse().filter(part -> !part.isFamily()).collect(Collectors.groupingBy(part -> part.place()
                            .prefix())),
                    schema.inUse().filter(StoredPart::isFamily).toList());
        }

        /** The parts that have the entries of {@code part}, in whatever home. */
        List<StoredPart> owning(StoredPart part) {
            List<StoredPart> own =
                    part.isFamily() ? null : byPrefix.get(part.place().prefix());
            if (own != null) {
                return own;
            }
            List<StoredPart> covering =
                    families.stream().filter(family -> family.covers(part)).toList();
            int narrowest = covering.stream()
                    .mapToInt(each -> each.name().length())
                    .max()
                    .orElse(0);
            return covering.stream()
                    .filter(each -> each.name().length() == narrowest)
                    .toList();
        }
    }

    /** @param converted the declarations of the code that reads */
    public SchemaComparison(StoredSchema stored, StoredSchema read, List<StoredPart> converted) {
        this.stored = new Parts(stored);
        this.read = new Parts(read);
        this.converted = converted;
    }

    /** @param mayGo whether nothing is lost if the reading code lacks this stored part */
    public List<Misread> misreads(Predicate<StoredPart> mayGo) {
        List<Misread> found = new ArrayList<>();
        List<StoredPart> abandoned = read.schema.from(Origin.ABANDONED).toList();
        stored.schema.inUse().forEach(part -> {
            List<StoredPart> anywhere = read.owning(part);
            List<StoredPart> readers =
                    anywhere.stream().filter(part::sharesHomeWith).toList();
            if (readers.isEmpty() && !part.isAmong(abandoned) && !mayGo.test(part)) {
                found.add(anywhere.isEmpty() ? lost(part) : new Misread.Moved(part));
            } else if (!readers.isEmpty() && !isConverted(part, readers)) {
                found.addAll(unread(part, readers));
            }
        });
        if (stored.schema.calls().size() == read.schema.calls().size()) {
            for (int at = 0; at < stored.schema.calls().size(); at++) {
                compare(stored.schema.calls().get(at), read.schema.calls().get(at), found);
            }
        }
        return found.stream().distinct().toList();
    }

    private static Misread lost(StoredPart part) {
        return part.origin() == Origin.UNDECLARED ? new Misread.Undeclared(part.name()) : new Misread.Lost(part);
    }

    private boolean isConverted(StoredPart part, List<StoredPart> readers) {
        return part.isConvertedBy(converted)
                || converted.stream()
                        .anyMatch(each -> each.version().equals(part.version())
                                && readers.stream().anyMatch(reader -> reader.isAmong(List.of(each))));
    }

    /** A version that converts a map creates it with several codecs, and any of them may be the one that stays. */
    private List<Misread> unread(StoredPart part, List<StoredPart> readers) {
        return stored.owning(part).stream()
                .filter(part::sharesHomeWith)
                .filter(StoredPart::hasFormat)
                .flatMap(written ->
                        readers.stream().filter(StoredPart::hasFormat).map(each -> between(written, each)))
                .min(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    /** What {@code written} may hold, and {@code reader} misreads. */
    static List<Misread> between(StoredPart written, StoredPart reader) {
        List<Misread> found = new ArrayList<>();
        SortedSet<String> keys = UnreadParts.of(written.keys(), reader.keys(), Use.KEY);
        if (!keys.isEmpty()) {
            found.add(new Misread.Keys(written, keys));
        }
        SortedSet<String> values = UnreadParts.of(written.values(), reader.values(), Use.VALUE);
        if (!values.isEmpty()) {
            found.add(new Misread.Values(written, values));
        }
        return found;
    }

    private static void compare(StoredSchema.Calls before, StoredSchema.Calls now, List<Misread> found) {
        add("a request", UnreadParts.ofRequests(before.requests(), now.requests()), found);
        SortedMap<String, CodecFormat> declared = now.replies().byRequest();
        before.replies().byRequest().forEach((request, reply) -> {
            CodecFormat successor = declared.getOrDefault(request, CodecFormat.UNKNOWN);
            add("the reply to the " + request, UnreadParts.of(reply, successor, Use.CALL), found);
        });
        if (before.replies().root() != null && now.replies().root() != null) {
            add("a reply", UnreadParts.of(before.replies(), now.replies(), Use.CALL), found);
        }
    }

    private static void add(String subject, SortedSet<String> unread, List<Misread> found) {
        if (!unread.isEmpty()) {
            found.add(new Misread.Call(subject, unread));
        }
    }

    /** What the reading code adds to the values and calls that both have. New parts and new requests do not count. */
    List<Misread> additions() {
        List<Misread> found = new ArrayList<>();
        for (Misread each : new SchemaComparison(read.schema, stored.schema, List.of()).misreads(part -> true)) {
            if (each instanceof Misread.Values values) {
                found.add(new Misread.Added(values.part().toString(), values.unread()));
            } else if (each instanceof Misread.Call call) {
                found.add(new Misread.Added(call.subject(), call.unread()));
            }
        }
        return found;
    }

    /** The stored indexes whose entries the reading code looks up by other bytes. */
    List<Misread> changedIndexes() {
        Map<Bytes, List<StoredPart>> readers = read.schema.indexes().stream()
                .collect(Collectors.groupingBy(index -> index.place().prefix()));
        return stored.schema.indexes().stream()
                .filter(index -> readers.containsKey(index.place().prefix())
                        && readers.get(index.place().prefix()).stream()
                                .noneMatch(reader -> reader.kind().equals(index.kind())
                                        && between(index, reader).isEmpty()))
                .<Misread>map(Misread.ChangedIndex::new)
                .toList();
    }

    /** The parts of the reading code whose entries no stored part has. */
    List<StoredPart> added() {
        return read.schema.inUse().filter(part -> stored.owning(part).isEmpty()).toList();
    }

    /** Whether the reading code declares that it converts the entries of its {@code part}. */
    boolean converts(StoredPart part) {
        List<StoredPart> readers = read.owning(part);
        return stored.owning(part).stream().anyMatch(before -> isConverted(before, readers))
                || converted.stream()
                        .anyMatch(each -> each.version().equals(stored.schema.version())
                                && readers.stream().anyMatch(reader -> reader.isAmong(List.of(each))));
    }
}
