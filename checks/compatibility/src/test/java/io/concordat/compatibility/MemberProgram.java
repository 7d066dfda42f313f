package io.concordat.compatibility;

import io.concordat.net.internal.socket.SocketKind;
import io.concordat.records.RecordCodec;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;

/** A program that uses each shared library through Concordat. Its arguments are a node's directory and HTTP port. */
final class MemberProgram {
    record Older(long amount) {}

    record Newer(long amount, Map<String, Long> fees) {}

    private MemberProgram() {}

    /** Without arguments, it only starts what a member starts. */
    public static void main(String[] arguments) throws Exception {
        RecordCodec<Older> codec = RecordCodec.of(Older.class);
        if (arguments.length == 0) {
            System.out.println(SocketKind.best().client());
            return;
        }
        System.out.println(codec.decode(RecordCodec.of(Newer.class).encode(new Newer(5, Map.of("bank", 1L)))));
        try (WebApplication member = new WebApplication()) {
            System.out.println("start " + member.apply(Path.of(arguments[0])));
            try (InputStream metrics = URI.create("http://127.0.0.1:" + arguments[1] + "/metrics")
                    .toURL()
                    .openStream()) {
                metrics.transferTo(System.out);
            }
        }
    }
}
