package io.concordat.engine.internal.execution.diagnosis;

import io.concordat.api.Codec;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedStateMachine;
import io.concordat.api.internal.MapFamily;
import io.concordat.api.internal.RepliesByRequest;
import io.concordat.api.internal.Schema;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.schema.CodecFormat;
import io.concordat.engine.internal.execution.schema.Misread;
import io.concordat.engine.internal.execution.schema.SchemaComparison;
import io.concordat.engine.internal.execution.schema.StoredPart;
import io.concordat.engine.internal.execution.schema.StoredPart.Origin;
import io.concordat.engine.internal.execution.schema.StoredSchema;
import io.concordat.engine.internal.execution.usage.MapNames;
import io.concordat.text.internal.Logs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The formats of the records that the machines of one group use in a test. A test has only the present classes, so the
 * formats of earlier releases come from a {@link FormatsFile}. Thread-safe.
 */
public final class RecordFormats {
    private static final String TIMERS = "timers";

    /** Each version that has run. The oldest comes first. */
    private final Map<String, Version> versions = new LinkedHashMap<>();

    /** The maps and timers whose names are computed. An upgrade lets them go if they are empty. */
    private final Set<String> computed = new LinkedHashSet<>();

    /** A typed map that a machine has created. */
    public record OpenedMap(String name, Codec<?> keys, Codec<?> values) {}

    private static final class Version {
        final Set<StoredFormat> formats = new LinkedHashSet<>();
        final Set<StoredPart> abandoned = new LinkedHashSet<>();
        final Set<StoredPart> converted = new LinkedHashSet<>();
        /** Null unless the machine is typed. */
        Codec.@Nullable Pair<?, ?> calls;
    }

    /** What a version does not read. Its code may convert more than a format shows, so the file can accept that. */
    private record Loss(String version, String subject, String parts) {
        String acceptance() {
            return "accept for version " + version + " | " + subject + " | " + parts;
        }

        String message() {
            return "The " + subject + " holds " + parts + ", which the new code of version " + version
                    + " does not read.";
        }
    }

    /** {@code maps} are all that {@code machine} has created in {@code open}. */
    public synchronized void opened(StateMachine machine, Collection<OpenedMap> maps) {
        Version version = versions.computeIfAbsent(machine.version(), name -> new Version());
        if (machine instanceof TypedStateMachine<?, ?> typed) {
            version.calls = TypedStateMachine.codecsOf(typed);
        }
        for (OpenedMap map : maps) {
            version.formats.add(StoredFormat.ofValues(StoredPart.MAP, map.name, partsOf(map.values)));
            SortedMap<String, String> keys = partsOf(map.keys);
            if (!keys.isEmpty()) {
                version.formats.add(StoredFormat.ofKeys(StoredPart.MAP, map.name, keys));
            }
        }
    }

    private static SortedMap<String, String> partsOf(Codec<?> codec) {
        try {
            return codec.describeFormat();
        } catch (RuntimeException e) {
            // The machine itself needs no description, so this failure must not change its results.
            return new TreeMap<>();
        }
    }

    /** Adds the timers and families of a version that was {@link #opened}, and what it abandons and converts. */
    public synchronized void declares(String name, Schema schema) {
        Version version = versions.computeIfAbsent(name, same -> new Version());
        for (Schema.Part part : schema.parts()) {
            if (part.kind().equals(TIMERS) && part.keys() != null) {
                version.formats.add(StoredFormat.ofKeys(TIMERS, part.name(), describe(part.keys(), name)));
            }
            if (!MapNames.isConstant(part.name())) {
                computed.add(part.name());
            }
        }
        for (MapFamily family : schema.families()) {
            version.formats.add(StoredFormat.ofKeys(StoredPart.FAMILY, family.prefix(), describe(family.keys(), name)));
            version.formats.add(
                    StoredFormat.ofValues(StoredPart.FAMILY, family.prefix(), describe(family.values(), name)));
        }
        schema.abandoned().forEach(each -> version.abandoned.add(declaration(each, Origin.ABANDONED)));
        schema.converted().forEach(each -> version.converted.add(declaration(each, Origin.OPEN)));
    }

    private static SortedMap<String, String> describe(Codec<?> codec, String version) {
        return CodecFormat.of(codec, version).text();
    }

    private static StoredPart declaration(Schema.Part part, Origin origin) {
        StoredPart.Place anywhere = new StoredPart.Place(StoredPart.Home.EITHER, Bytes.EMPTY);
        return new StoredPart(
                "",
                part.name(),
                anywhere,
                CodecFormat.UNKNOWN,
                CodecFormat.UNKNOWN,
                origin,
                part.version().get());
    }

    /**
     * Returns the lines that the file has from now on.
     *
     * @param codec the codec of the test's client, if it has one. Requests and replies are then recorded too
     * @throws AssertionError with all mistakes
     */
    public synchronized List<String> compare(List<String> recorded, Codec.@Nullable Pair<?, ?> codec) {
        FormatsFile file = new FormatsFile(recorded);
        List<String> found = new ArrayList<>();
        file.damagedLine()
                .ifPresent(line -> found.add("Restore the file of formats. This line cannot be read: " + line));
        Map<String, List<StoredFormat>> formats = new LinkedHashMap<>();
        versions.forEach((name, version) -> formats.put(name, formatsOf(name, version, codec)));
        found.addAll(unaccepted(losses(formats, file), file));
        formats.forEach((version, own) -> {
            List<String> changes = file.update(version, own);
            if (!changes.isEmpty()) {
                found.add("The records of version " + version + " have changed. Mark a rename with @StoredAs and"
                        + " additions with @Since, and make other changes in a new version. Other keys need a map with"
                        + " another name. If this version was never deployed, or its bytes are the same, delete its"
                        + " lines from the file.");
                found.addAll(changes);
                if (changes.stream().anyMatch(line -> line.contains(CodecFormat.NAME))) {
                    found.add("A record or an enum writes its (name) exactly while it belongs to a sealed interface."
                            + " Keep the old interface, and mark a new one with @Since.");
                }
            }
        });
        if (!found.isEmpty()) {
            throw new AssertionError(String.join("\n", found));
        }
        return file.text();
    }

    /** A client has the records of one version, so its codec stands in only for a machine without its own. */
    private static List<StoredFormat> formatsOf(String name, Version version, Codec.@Nullable Pair<?, ?> ofClient) {
        List<StoredFormat> formats = new ArrayList<>(version.formats);
        if (ofClient != null) {
            Codec.Pair<?, ?> calls = version.calls == null ? ofClient : version.calls;
            formats.add(new StoredFormat(
                    StoredFormat.REQUESTS, calls.requests().asOf(name).describeFormat()));
            // A machine that has adopted declared replies keeps its codec, while its clients and its file may declare
            // them.
            boolean alike =
                    (calls.replies() instanceof RepliesByRequest) == (ofClient.replies() instanceof RepliesByRequest);
            Codec<?> replies = alike ? calls.replies() : ofClient.replies();
            formats.add(
                    new StoredFormat(StoredFormat.REPLIES, replies.asOf(name).describeFormat()));
        }
        return formats;
    }

    private Set<Loss> losses(Map<String, List<StoredFormat>> formats, FormatsFile file) {
        Set<Loss> losses = new LinkedHashSet<>();
        StoredSchema previous = null;
        for (Map.Entry<String, Version> each : versions.entrySet()) {
            String name = each.getKey();
            List<StoredFormat> own = formats.getOrDefault(name, List.of());
            // A test that begins with a new version has its predecessor only in the file.
            if (previous == null && !file.hasVersion(name)) {
                previous = file.versionBefore(name)
                        .map(earlier -> schemaOf(earlier, file.formatsOf(earlier, own), Set.of()))
                        .orElse(null);
            }
            StoredSchema schema = schemaOf(name, own, each.getValue().abandoned);
            if (previous != null) {
                new SchemaComparison(previous, schema, List.copyOf(each.getValue().converted))
                        .misreads(this::mayGo)
                        .forEach(misread -> losses.add(lossOf(name, misread)));
            }
            previous = schema;
        }
        return losses;
    }

    /** The values of a map stand for its keys too. */
    private boolean mayGo(StoredPart part) {
        return computed.contains(part.name())
                || (StoredFormat.isOfKeys(part) && !part.kind().equals(TIMERS));
    }

    private static StoredSchema schemaOf(String version, List<StoredFormat> formats, Set<StoredPart> abandoned) {
        List<StoredPart> parts = new ArrayList<>(abandoned);
        formats.forEach(format -> format.asPart(version).ifPresent(parts::add));
        StoredSchema.Calls calls =
                new StoredSchema.Calls(named(StoredFormat.REQUESTS, formats), named(StoredFormat.REPLIES, formats));
        return new StoredSchema(version, parts, List.of(calls), List.of());
    }

    private static CodecFormat named(String subject, List<StoredFormat> formats) {
        return formats.stream()
                .filter(each -> each.subject().equals(subject))
                .findAny()
                .map(each -> CodecFormat.parse(each.parts()))
                .orElse(CodecFormat.UNKNOWN);
    }

    private static Loss lossOf(String version, Misread misread) {
        if (misread instanceof Misread.Lost lost) {
            return new Loss(version, StoredFormat.subjectOf(lost.part()), "entries under that name");
        } else if (misread instanceof Misread.Keys keys) {
            return new Loss(
                    version, StoredFormat.subjectOf(keys.part()), keys.unread().toString());
        } else if (misread instanceof Misread.Values values) {
            return new Loss(
                    version,
                    StoredFormat.subjectOf(values.part()),
                    values.unread().toString());
        } else if (misread instanceof Misread.Call call) {
            return new Loss(
                    version, "format of " + call.subject(), call.unread().toString());
        }
        throw new IllegalStateException("only a state shows this: " + misread);
    }

    private static List<String> unaccepted(Set<Loss> losses, FormatsFile file) {
        List<String> messages = new ArrayList<>();
        for (Loss loss : losses) {
            if (file.hasLine(loss.acceptance())) {
                continue;
            }
            if (file.predates(loss.version, FormatsFile.PRESENT)) {
                // This version has passed a weaker check, and may be deployed already.
                Logs.of(RecordFormats.class).warn("{} Check that no such data is stored.", loss.message());
                file.addLine(loss.acceptance());
            } else {
                messages.add(loss.message()
                        + " Keep the old types, mark a rename with @StoredAs and a removal with @JsonIgnoreProperties,"
                        + " or declare your intent with StateSchema. If nothing is lost, add this line to the file:\n"
                        + loss.acceptance());
            }
        }
        return messages;
    }
}
