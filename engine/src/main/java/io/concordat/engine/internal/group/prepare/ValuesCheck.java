package io.concordat.engine.internal.group.prepare;

import io.concordat.api.Codec;
import io.concordat.api.KeyedState;
import io.concordat.api.internal.StoredValues;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.MachineParts;
import io.concordat.text.internal.Logs;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the values of one part with the new version's codecs, and refuses those that it would not get right. */
final class ValuesCheck implements Check {
    private static final int LONGEST_NAME = 200;
    private static final String KEPT_REPLY =
            "Correct the new version, or stop the requests that get such replies, and wait until their ids expire.";
    private static final String REMEDY = "Correct the new version, or change or remove that entry by a command."
            + " If the version converts these entries itself, declare StateSchema.converts.";

    private final StoredValues part;
    private final long clusterNanos;
    private final Samples samples;
    /** Most entries of a part have the same format. */
    private int lastFormat;

    private boolean sampled;

    /**
     * For each part, one value that has other bytes when it is written again. Later rounds read it again, because a
     * default such as the present second looks constant within one round.
     */
    static final class Samples {
        private final Map<String, Sample> byPart = new TreeMap<>();

        int size() {
            return byPart.size();
        }
    }

    private record Sample(StoredValues.Row row, int format, Bytes written) {}

    ValuesCheck(StoredValues part, long clusterNanos, Samples samples) {
        this.part = part;
        this.clusterNanos = clusterNanos;
        this.samples = samples;
    }

    @Override
    public String work() {
        return "reads " + subject(part.name());
    }

    private String subject(String name) {
        return "the " + part.kind() + " '" + Logs.oneLine(name, LONGEST_NAME) + "'";
    }

    @Override
    public KeyedState entries() {
        return part.entries();
    }

    private String sampleName() {
        return work() + MachineParts.prefixOf(part.entries());
    }

    @Override
    public void readSampleAgain() {
        Sample sample = samples.byPart.get(sampleName());
        Codec<?> codec = sample == null || sample.format >= part.formats().size()
                ? null
                : part.formats().get(sample.format).values();
        if (sample != null
                && codec != null
                && !sample.written.equals(ValueRules.rewritten(codec, sample.row.value()))) {
            throw refusal(sample.row, ValueRules.TWO_WAYS);
        }
    }

    @Override
    public void visit(Bytes key, Bytes value) {
        StoredValues.Row row = part.layout().rowIn(key, value, clusterNanos);
        if (row == null) {
            return;
        }
        String first = null;
        for (int tried = 0; tried < part.formats().size(); tried++) {
            int format = (lastFormat + tried) % part.formats().size();
            String problem = problem(row, format);
            if (problem == null) {
                lastFormat = format;
                return;
            }
            first = first == null || format == 0 ? problem : first;
        }
        if (first != null) {
            throw refusal(row, first);
        }
    }

    private @Nullable String problem(StoredValues.Row row, int number) {
        StoredValues.Format format = part.formats().get(number);
        String ofKey = format.keys() == null ? null : ValueRules.ofKey(format.keys(), row.key());
        if (ofKey != null || format.values() == null) {
            return ofKey;
        }
        return ValueRules.ofValue(format.values(), row.value(), written -> {
            if (!sampled) {
                samples.byPart.putIfAbsent(sampleName(), new Sample(row, number, written));
                sampled = true;
            }
        });
    }

    private UnfitData refusal(StoredValues.Row row, String problem) {
        String key = row.key().toHex();
        Codec<?> keys = part.formats().get(0).keys();
        try {
            key = keys == null ? key : "'" + keys.decode(row.key()) + "'";
        } catch (MalformedException | RuntimeException e) {
            // The problem says that the key cannot be read.
        }
        return new UnfitData(
                "the entry " + Logs.oneLine(key, LONGEST_NAME) + " of " + subject(row.owner()) + " " + problem,
                part.kind().equals("request ids") ? KEPT_REPLY : REMEDY);
    }
}
