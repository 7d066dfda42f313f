package io.concordat.acceptance.gates;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.change.Roster;
import io.concordat.crypto.wire.EnvelopeWire;
import io.concordat.engine.internal.clocks.ClockMessage;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.net.wire.HelloWire;
import io.concordat.pbft.PbftMessage;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.internal.ProofFrames;
import io.concordat.transport.internal.ProofFrames.Question;
import io.concordat.transport.wire.ClientWire;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The page on trust explains every field that a peer or a client sends, also one that is new. */
class TrustPageTest {
    private static final Path PAGE = SourceTree.root().resolve("pbft/trust.md");
    private static final Pattern ROW = Pattern.compile("\\| `(\\w+)` \\| ([^|]+) \\| ([^|]+) \\| ([^|]+) \\|");
    private static final Pattern FIELD = Pattern.compile("`(\\w+)`");

    private final Set<String> sent = new TreeSet<>();
    private final Set<String> whole = new TreeSet<>();
    private final Set<String> explained = new TreeSet<>();

    @Test
    void everyFieldThatIsSentIsExplained() throws IOException, ClassNotFoundException {
        List.of(
                        PbftMessage.class,
                        ClockMessage.class,
                        SnapshotMessage.class,
                        EpochMessage.class,
                        PeerHello.class,
                        Question.class,
                        ProofFrames.Reply.class,
                        Class.forName("io.concordat.engine.internal.replica.idle.SharedHeartbeat"))
                .forEach(this::records);
        Arrays.stream(Bundle.class.getDeclaredClasses())
                .filter(type -> type.getSimpleName().equals("Fields"))
                .forEach(fields -> Arrays.stream(fields.getRecordComponents())
                        .forEach(field -> sent.add("Bundle." + field.getName())));
        List.of("index", "proposedNanos", "wallMillis", "bundles").forEach(field -> sent.add("Batch." + field));
        descriptor(HelloWire.Hello.getDescriptor());
        descriptor(HelloWire.KeyProof.getDescriptor());
        descriptor(HelloWire.Links.getDescriptor());
        descriptor(EnvelopeWire.SignedHeader.getDescriptor());
        descriptor(EnvelopeWire.EnvelopeHeader.getDescriptor());
        ClientWire.getDescriptor().getMessageTypes().forEach(this::descriptor);

        for (String line : Files.readAllLines(PAGE)) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                if (row.group(2).equals("all")) {
                    whole.add(row.group(1));
                }
                FIELD.matcher(row.group(2)).results().forEach(f -> explained.add(row.group(1) + "." + f.group(1)));
            }
        }
        sent.removeIf(field -> whole.contains(field.substring(0, field.indexOf('.'))));
        assertThat(explained).isEqualTo(sent);
    }

    private void descriptor(Descriptor message) {
        message.getFields().forEach(field -> sent.add(message.getName() + "." + field.getName()));
    }

    private void records(Type type) {
        if (type instanceof ParameterizedType list) {
            records(list.getActualTypeArguments()[0]);
        } else if (type instanceof Class<?> known && known.isSealed()) {
            Arrays.stream(known.getPermittedSubclasses()).forEach(this::records);
        } else if (type instanceof Class<?> known
                && known.isRecord()
                && !List.of(Batch.class, GroupContext.class, Roster.class, LogEntry.class)
                        .contains(known)
                && !known.getSimpleName().equals("Hash")) {
            for (RecordComponent field : known.getRecordComponents()) {
                sent.add(known.getSimpleName() + "." + field.getName());
                records(field.getGenericType());
            }
        }
    }
}
