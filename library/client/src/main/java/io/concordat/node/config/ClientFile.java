package io.concordat.node.config;

import io.concordat.net.Ed25519Key;
import java.nio.file.Path;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.files.ClientFile}
 */
@Deprecated
public record ClientFile(Ed25519Key key, boolean admin) {
    public static final String NAME = io.concordat.files.ClientFile.NAME;
    public static final String ADMIN = io.concordat.files.ClientFile.ADMIN;

    public static ClientFile read(Path file) {
        var read = io.concordat.files.ClientFile.read(file);
        return new ClientFile(read.key(), read.admin());
    }

    public String write() {
        return new io.concordat.files.ClientFile(key, admin).write();
    }
}
