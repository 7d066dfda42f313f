package io.concordat.remote;

import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.ClientNames;
import io.concordat.change.internal.MemberKeys;
import io.concordat.files.ClientFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.platform.internal.Owner;
import io.concordat.platform.internal.PartialFile;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.remote.internal.forming.LineKind;
import io.concordat.remote.internal.forming.SignedLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/**
 * Enrols clients and administrators without sending a private key. The owner prepares a directory, and sends the
 * returned public line over an authentic channel. An administrator enrols it:
 *
 * <pre>{@code
 * String line = ClientLines.prepareClient(Path.of("shop"), "shop");
 * // on the administrator's machine:
 * admin.addClient(ClientLines.client(line), List.of(Right.write("main", "counter/shop/")));
 * }</pre>
 *
 * <p>The owner then copies the public files {@code cluster.toml} and {@code epochs} into its directory. Wrong lines,
 * names and directories are refused with {@link IllegalArgumentException}.
 */
public final class ClientLines {
    private ClientLines() {}

    /**
     * Generates {@code client.toml} in {@code directory}, unless it is there already, and returns its public line.
     *
     * @param name up to 63 letters, digits and . _ - @; or empty for none
     */
    public static String prepareClient(Path directory, String name) throws IOException {
        return prepare(directory, name, false);
    }

    /** As {@link #prepareClient}, with {@code admin.toml}. */
    public static String prepareAdministrator(Path directory, String name) throws IOException {
        return prepare(directory, name, true);
    }

    /** Reads the only client's line in {@code text}, which may be a whole mail. Check its name before you enrol it. */
    public static EnrolledClient client(String text) {
        return read(text, false);
    }

    /** As {@link #client}. It is another method, so that the author of a line cannot choose its role. */
    public static EnrolledClient administrator(String text) {
        return read(text, true);
    }

    private static String prepare(Path directory, String name, boolean admin) throws IOException {
        List<String> fields = name.isEmpty() ? List.of() : List.of(checked(name));
        if (Files.isRegularFile(directory) || Files.exists(directory.resolve(NodeFile.KEY_FILE))) {
            throw ConfigRefused.usage(
                            directory + " is a file, or the directory of a node; nothing was touched",
                            "a new directory")
                    .asIllegalArgument();
        }
        Path file = directory.resolve(admin ? ClientFile.ADMIN : ClientFile.NAME);
        if (Files.notExists(file)) {
            Owner.createDirectories(directory);
            try (PartialFile next = PartialFile.of(file)) {
                next.write(
                        PartialFile.Content.of(new ClientFile(Ed25519Key.generate(new SecureRandom()), admin).write()),
                        PartialFile.Access.SECRET);
                next.publish();
            }
            PortableFiles.sync(directory);
        }
        try {
            return SignedLine.write(kind(admin), fields, ClientFile.read(file).key());
        } catch (ConfigRefused e) {
            throw e.asIllegalArgument();
        }
    }

    private static EnrolledClient read(String text, boolean admin) {
        try {
            SignedLine line =
                    SignedLine.read(text, admin ? "the administrator's text" : "the client's text", kind(admin));
            return new EnrolledClient(
                    line.fields().isEmpty() ? "" : checked(line.fields().get(0)), line.key(), admin);
        } catch (ConfigRefused e) {
            throw e.asIllegalArgument();
        }
    }

    private static LineKind kind(boolean admin) {
        return admin ? LineKind.ADMINISTRATOR : LineKind.CLIENT;
    }

    private static String checked(String name) {
        if (!name.matches(ClientNames.CHOSEN)
                || name.startsWith(MemberKeys.nameFor(""))
                || name.equals(EnrolledClient.SECRET)) {
            throw ConfigRefused.usage(
                            "'" + name + "' cannot be the name in a line",
                            "up to 63 letters, digits and . _ - @; member-NAME and " + EnrolledClient.SECRET
                                    + " are reserved")
                    .asIllegalArgument();
        }
        return name;
    }
}
