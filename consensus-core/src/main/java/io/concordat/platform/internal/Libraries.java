package io.concordat.platform.internal;

import io.concordat.transport.wire.ClientWire;
import java.net.URL;
import org.jspecify.annotations.Nullable;

/**
 * Refuses libraries that are too old at the start; otherwise the first request would fail on another thread, and its
 * caller would see a timeout. It looks for classes, because a merged jar has no version numbers.
 */
public final class Libraries {
    private static final String PROTOBUF = "com.google.protobuf:protobuf-java 3.19 to 3.25, or 4.27.5 or newer";

    private Libraries() {}

    /** Throws {@link IllegalStateException} with the version that is needed and the jar that was found. */
    public static void check() {
        try {
            // A message with a text field calls the newest methods that the generated code needs.
            byte[] unused = ClientWire.Replies.getDefaultInstance().toByteArray();
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    unsuitable(Libraries.class, "com.google.protobuf.MessageLite", PROTOBUF), e);
        }
        require(
                Libraries.class,
                "org.bouncycastle.crypto.Signer",
                "org.bouncycastle.math.ec.rfc8032.Ed25519$PublicPoint",
                "org.bouncycastle:bcprov-jdk18on 1.73 or newer");
    }

    /**
     * Checks one library, as {@code user} sees it.
     *
     * @param always a class of every version
     * @param needed a class that unsuitable versions lack
     */
    public static void require(Class<?> user, String always, String needed, String versions) {
        try {
            Class.forName(needed, false, user.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(unsuitable(user, always, versions), e);
        }
    }

    private static String unsuitable(Class<?> user, String always, String versions) {
        URL found = resource(user, always);
        return "Concordat needs " + versions + ", but the class path has " + (found == null ? "none" : found)
                + ". Choose such a version in the build of the program.";
    }

    private static @Nullable URL resource(Class<?> user, String className) {
        return user.getClassLoader().getResource(className.replace('.', '/') + ".class");
    }
}
