package io.concordat.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

/** Messages in Protobuf's text format. */
final class Texts {
    private Texts() {}

    @SuppressWarnings("unchecked") // A builder makes the type that it came from.
    static <M extends Message> M parse(M empty, String text) {
        Message.Builder builder = empty.newBuilderForType();
        try {
            TextFormat.merge(text, builder);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
        return (M) builder.build();
    }

    /** On one line, and of a header only the revision. */
    static String of(Message message) {
        return message.toString()
                .replaceAll("\\b(cluster_id|member_id|raft_term): \\d+", "")
                .replaceAll("\\s+", " ")
                .replace('"', '\'')
                .strip();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
