package io.concordat.simulation.internal.byzantine;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.Ready;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The answers to {@link NodeOperations} as records, so that their fields are attacked. */
final class NodeAnswers {
    private NodeAnswers() {}

    static SortedSet<String> fields() {
        SortedSet<String> all = new TreeSet<>();
        for (Class<?> type : List.of(EpochUpdate.class, NodeReport.class, Ready.class)) {
            MessageFields.paths(type)
                    .forEach(path -> all.add("AdminReply.payload" + path.substring(path.indexOf('.'))));
        }
        return all;
    }

    /** A reply does not name its question. Other payloads stay bytes. */
    static Object read(Bytes payload) {
        List<ByteReader.Decoder<?>> decoders = List.of(EpochUpdate::decode, NodeReport::decode, Ready::decode);
        for (ByteReader.Decoder<?> decoder : decoders) {
            try {
                return ByteReader.all(payload, decoder);
            } catch (MalformedException e) {
                // It answers another question.
            }
        }
        return payload;
    }

    static Bytes write(Object answer) {
        if (answer instanceof EpochUpdate update) {
            return update.encode();
        } else if (answer instanceof NodeReport report) {
            return report.encode();
        }
        return answer instanceof Ready ready ? ready.encode(new ByteWriter(80)).toBytes() : (Bytes) answer;
    }
}
