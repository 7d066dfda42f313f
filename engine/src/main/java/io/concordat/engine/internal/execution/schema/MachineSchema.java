package io.concordat.engine.internal.execution.schema;

import io.concordat.api.Codec;
import io.concordat.api.KeyRange;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedStateMachine;
import io.concordat.api.internal.Schema;
import io.concordat.engine.internal.execution.schema.StoredPart.Origin;
import io.concordat.engine.internal.execution.schema.StoredPart.Place;
import io.concordat.engine.internal.execution.usage.MapNames;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The schema of a machine that was opened on a state. It decides only whether a group, a version or a start may go
 * ahead, never a result, because two builds of one version may describe their records differently. Immutable.
 */
public final class MachineSchema {
    private static final String NEW_VERSION = "the new version";

    private final StoredSchema schema;
    private final StateSurvey survey;
    private final List<StoredPart> converted;
    private final List<String> mistakes;
    private final List<String> distrust;
    /** The parts whose names are computed, as with a map for each customer, and those of them that are empty. */
    private final Set<Place> computed;

    private final Set<Place> emptyComputed;
    private final Inheritance inherited;

    /**
     * What a new version has found in the state before its {@code open} wrote anything.
     *
     * @param occupied the places of its parts that had entries
     * @param unclaimed the names of the maps that it neither creates nor declares
     */
    public record Inheritance(Set<Place> occupied, List<String> unclaimed) {
        public static final Inheritance NONE = new Inheritance(Set.of(), List.of());

        /** {@code before} is the state on which the machine was opened. */
        public static Inheritance of(Schema declared, StateSurvey before) {
            StoredSchema schema = describe(declared, before);
            Set<Place> occupied = new HashSet<>();
            schema.inUse()
                    .filter(part -> !part.isFamily() && before.holds(part))
                    .forEach(part -> occupied.add(part.place()));
            // Other machines are likely to have raw keys, which can look like those of a map.
            boolean ofRecords = declared.machines().size() == 1
                    && schema.calls().stream()
                            .anyMatch(calls -> calls.requests().root() != null);
            return new Inheritance(occupied, ofRecords ? before.mapsOutside(schema) : List.of());
        }
    }

    /** It calls the machine's codecs. Its {@code nextDeadline} must have been called. */
    public MachineSchema(Schema declared, StateSurvey survey, Inheritance inherited, boolean cannotUndoTimers) {
        this.schema = describe(declared, survey);
        this.survey = survey;
        this.inherited = inherited;
        this.converted = declared.converted().stream()
                .map(part -> survey.describe(part, Origin.OPEN))
                .toList();
        this.mistakes = SchemaMistakes.in(declared, schema, converted, cannotUndoTimers);
        this.distrust = declared.outboxes().distrust();
        this.computed = new HashSet<>();
        this.emptyComputed = new HashSet<>();
        for (Schema.Part part : declared.parts()) {
            if (!MapNames.isConstant(part.name())) {
                computed.add(survey.placeOf(part.entries()));
                if (part.entries().first(KeyRange.all()) == null) {
                    emptyComputed.add(survey.placeOf(part.entries()));
                }
            }
        }
    }

    private MachineSchema(MachineSchema other, StoredSchema schema) {
        this.schema = schema;
        this.survey = other.survey;
        this.inherited = other.inherited;
        this.converted = other.converted;
        this.mistakes = other.mistakes;
        this.distrust = other.distrust;
        this.computed = other.computed;
        this.emptyComputed = other.emptyComputed;
    }

    private static StoredSchema describe(Schema declared, StateSurvey survey) {
        List<StoredPart> parts = new ArrayList<>();
        for (int at = 0; at < declared.parts().size(); at++) {
            Schema.Part part = declared.parts().get(at);
            Origin afterRead = MapNames.isConstant(part.name()) ? Origin.AFTER_READ : Origin.COMPUTED_AFTER_READ;
            parts.add(survey.describe(part, declared.creations().wasAfterRead(at) ? afterRead : Origin.OPEN));
        }
        declared.families().forEach(family -> parts.add(survey.describe(family)));
        declared.abandoned().forEach(part -> parts.add(survey.describe(part, Origin.ABANDONED)));
        List<StoredSchema.Calls> calls = new ArrayList<>();
        for (StateMachine machine : declared.machines()) {
            if (machine instanceof TypedStateMachine<?, ?> typed) {
                Codec.Pair<?, ?> codecs = TypedStateMachine.codecsOf(typed);
                calls.add(new StoredSchema.Calls(
                        CodecFormat.parse(codecs.requests().describeFormat()),
                        CodecFormat.parse(codecs.replies().describeFormat())));
            }
        }
        // A later version may declare an index of its superclass again, and then its own one counts.
        Map<Place, StoredPart> indexes = new LinkedHashMap<>();
        for (Schema.IndexKeys index : declared.indexKeys()) {
            String kind = index.unique() ? StoredPart.UNIQUE_INDEX : StoredPart.INDEX;
            StoredPart part = survey.describe(
                    new Schema.Part(kind, index.name(), index.entries(), index.keys(), null, index.version()),
                    Origin.OPEN);
            indexes.put(part.place(), part);
        }
        return new StoredSchema(
                declared.version().get(),
                parts.stream().distinct().toList(),
                List.copyOf(calls),
                List.copyOf(indexes.values()));
    }

    public StoredSchema stored() {
        return schema;
    }

    /** With {@code known} in place of its own description: see {@link StoredSchema#after}. */
    public MachineSchema describedBy(StoredSchema known) {
        return new MachineSchema(this, known);
    }

    /** Whether the machine stores anything through maps or other parts, and not only under raw keys. */
    public boolean hasParts() {
        return schema.inUse().findAny().isPresent();
    }

    /** What is wrong whatever version has run before. */
    public List<String> mistakes() {
        return mistakes;
    }

    /** Throws {@link IllegalArgumentException} unless a new group may begin with this machine. */
    public void admit() {
        refuse(mistakes);
    }

    /** Throws {@link IllegalArgumentException} if a switch to PBFT would stop the relay of an outbox. */
    public void admitUnderPbft() {
        refuse(distrust);
    }

    /** Throws {@link IllegalArgumentException} unless this version may take over from {@code running}. */
    public void admitAfter(MachineSchema running) {
        List<Misread> found = succeeding(running.schema, part -> running.emptyComputed.contains(part.place()));
        refuse(Stream.concat(mistakes.stream(), found.stream().map(each -> each.explain(NEW_VERSION)))
                .toList());
    }

    /**
     * For a new version that begins at a start, without an upgrade. Call it before the state changes.
     *
     * @param stored null if the data has none
     */
    public List<Misread> misreadsAsSuccessor(@Nullable StoredSchema stored) {
        return stored == null
                ? unclaimed(List.of()).toList()
                : succeeding(stored, part -> part.origin() != Origin.UNDECLARED && !survey.holds(part));
    }

    private List<Misread> succeeding(StoredSchema stored, Predicate<StoredPart> mayGo) {
        SchemaComparison comparison = comparedWith(stored);
        if (stored.version().equals(schema.version())) {
            // Only the hosting changes, so the calls create the same maps as before.
            return comparison.misreads(mayGo.or(part -> part.origin() == Origin.UNDECLARED));
        }
        List<StoredPart> abandoned = stored.from(Origin.ABANDONED).toList();
        Stream<Misread> revived = comparison.added().stream()
                .filter(part -> !part.isFamily() && inherited.occupied.contains(part.place()))
                .filter(part -> !computed.contains(part.place()) || part.isAmong(abandoned))
                .filter(part -> !comparison.converts(part))
                .map(part -> new Misread.Occupied(part, stored.version()));
        return Stream.of(comparison.misreads(mayGo).stream(), revived, unclaimed(stored.parts()))
                .flatMap(found -> found)
                .distinct()
                .toList();
    }

    /** The comparison has judged the maps that are {@code known}. */
    private Stream<Misread> unclaimed(List<StoredPart> known) {
        return inherited.unclaimed.stream()
                .filter(name -> known.stream()
                        .noneMatch(part -> (part.isFamily() || part.origin() == Origin.ABANDONED)
                                ? name.startsWith(part.name())
                                : name.equals(part.name())))
                .map(Misread.Undeclared::new);
    }

    /**
     * For another build of the version that has stored the state. The log may yet fill an empty part, and the same
     * {@code open} may create other parts on another state. Call it before the state changes.
     */
    public List<Misread> misreadsAtRestart(StoredSchema stored) {
        SchemaComparison comparison = comparedWith(stored);
        List<StoredPart> added = comparison.added();
        List<Misread> ofParts = comparison.misreads(part -> switch (part.origin()) {
            case OPEN -> false;
            case AFTER_READ -> !hasReplacement(part, added);
            case ADDED -> !hasReplacement(part, added) && !survey.holds(part);
            case COMPUTED_AFTER_READ, UNDECLARED, ABANDONED -> true;
        });
        List<Misread> found = Stream.concat(ofParts.stream(), comparison.changedIndexes().stream())
                .toList();
        // A rename would be reported as an addition too.
        return found.isEmpty() ? comparison.additions() : found;
    }

    private static boolean hasReplacement(StoredPart part, List<StoredPart> added) {
        return added.stream()
                .anyMatch(each -> each.kind().equals(part.kind()) && each.origin() != Origin.COMPUTED_AFTER_READ);
    }

    /** Whether this version declares that it converts {@code part} as {@code running} stores it; if null, at all. */
    public boolean converts(@Nullable MachineSchema running, Schema.Part part) {
        StoredPart own = survey.describe(part, Origin.OPEN);
        return running == null
                ? own.isAmong(converted)
                : comparedWith(running.schema).converts(own);
    }

    private SchemaComparison comparedWith(StoredSchema stored) {
        return new SchemaComparison(stored, schema, converted);
    }

    private static void refuse(List<String> found) {
        if (!found.isEmpty()) {
            throw new IllegalArgumentException(Misread.explain(found));
        }
    }
}
