package io.concordat.files;

import io.concordat.net.internal.certificate.TlsCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** What a client connects with: its enrolled key, and perhaps the certificates of an authority. */
public record ClientIdentity(ClientFile file, @Nullable TlsCertificates certificates) {
    /** For a key that was read from {@code directory}. Throws {@link ConfigRefused}. */
    public static ClientIdentity in(Path directory, ClientFile file) {
        Path ofAdmin = directory.resolve(ClientFile.ADMIN);
        Path source = file.admin() && Files.exists(ofAdmin) ? ofAdmin : directory.resolve(ClientFile.NAME);
        return new ClientIdentity(file, TlsSettings.ofClient(source).forClient());
    }

    /** For a key without a directory. Throws {@link ConfigRefused}. */
    public static ClientIdentity of(ClientFile file) {
        return new ClientIdentity(file, TlsSettings.ofEnvironment().forClient());
    }
}
