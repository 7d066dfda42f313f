package io.concordat.files;

import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** One client's secret identity: {@code client.toml} or {@code admin.toml}. */
public record ClientFile(Ed25519Key key, boolean admin) {
    public static final String NAME = "client.toml";
    public static final String ADMIN = "admin.toml";

    /** A process reads its identity several times. */
    private static final Set<String> WARNED_ORIGINS = ConcurrentHashMap.newKeySet();

    /** Throws {@link ConfigRefused}, also when others may read the file. */
    public static ClientFile read(Path file) {
        if (file.endsWith(ADMIN) && Files.notExists(file)) {
            throw ConfigRefused.usage(
                    "there is no file " + file + ", and this needs an administrator's key",
                    "a directory written by `concordat init` or `concordat client add --role admin`");
        }
        ClientFile identity = parse(TomlFile.content(file), file.toString());
        try {
            SecretFile.check(file);
        } catch (IOException e) {
            throw ConfigRefused.usage(FileErrors.describe(e), "a file of mode 0600 or 0440");
        }
        return identity;
    }

    /** Reads the content of such a file. Throws {@link ConfigRefused}, which names {@code origin} and never the key. */
    public static ClientFile parse(String text, String origin) {
        TomlFile toml = TomlFile.parse(text, origin, true);
        try {
            return new ClientFile(Ed25519Key.parsePem(toml.text("key"), origin), isAdmin(toml.text("role"), origin));
        } catch (IOException e) {
            throw ConfigRefused.usage(String.valueOf(e.getMessage()), "an Ed25519 key in PEM PKCS#8");
        }
    }

    /** Another role only warns, because such a file works for a client. A secret file is never quoted. */
    private static boolean isAdmin(String role, String origin) {
        boolean admin = role.equalsIgnoreCase("admin");
        if (!admin && !role.equalsIgnoreCase("client") && WARNED_ORIGINS.add(origin)) {
            Logs.of(ClientFile.class)
                    .warn(
                            "The role in {} is neither \"client\" nor \"admin\", and counts as \"client\". Correct it.",
                            origin);
        }
        return admin;
    }

    public String write() {
        return "# A client's identity. This file gives access to the cluster"
                + (admin ? " as an administrator" : "") + ".\nrole = \"" + (admin ? "admin" : "client")
                + "\"\nkey = '''\n" + key.pem() + "'''\n";
    }
}
