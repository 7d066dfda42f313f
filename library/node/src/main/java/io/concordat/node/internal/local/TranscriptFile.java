package io.concordat.node.internal.local;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.concordat.api.Codec;
import io.concordat.api.StateMachine;
import io.concordat.engine.internal.execution.SkipsTime.Skipped;
import io.concordat.engine.internal.execution.diagnosis.DiagnosedMachine;
import io.concordat.engine.internal.execution.diagnosis.WriteTranscript;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Keeps the {@link WriteTranscript} of a tested node process in its directory. Only the same test reads it. */
public final class TranscriptFile {
    private static final String NAME = "writes";
    private static final long MOST_BYTES = 16 << 20;

    private TranscriptFile() {}

    public static Supplier<StateMachine> recording(Path home, Supplier<StateMachine> machines) {
        Path file = home.resolve(NAME);
        WriteTranscript transcript = new WriteTranscript(!Files.exists(file), line -> append(file, line));
        return () -> new DiagnosedMachine(machines.get(), 0, transcript, failure -> {}, index -> Skipped.NOTHING);
    }

    private static boolean append(Path file, String line) {
        try {
            // The break comes first, so that it ends a line that a crash has cut off.
            Files.writeString(file, "\n" + line, CREATE, APPEND);
            return Files.size(file) < MOST_BYTES;
        } catch (IOException e) {
            Logs.of(TranscriptFile.class).warn("{} ends here: {}", file, e.toString());
            return false;
        }
    }

    /** The first write or reply in which the members with these directories have differed, explained. */
    public static Optional<String> difference(String group, Codec.Pair<?, ?> codec, Map<Integer, Path> homes)
            throws IOException {
        SortedMap<Integer, List<String>> lines = new TreeMap<>();
        for (Map.Entry<Integer, Path> home : homes.entrySet()) {
            Path file = home.getValue().resolve(NAME);
            if (Files.exists(file)) {
                lines.put(home.getKey(), Files.readAllLines(file));
            }
        }
        GroupDiagnosis diagnosis = new GroupDiagnosis(group);
        diagnosis.decodeWith(codec);
        diagnosis.replay(lines);
        return Optional.ofNullable(diagnosis.difference());
    }
}
