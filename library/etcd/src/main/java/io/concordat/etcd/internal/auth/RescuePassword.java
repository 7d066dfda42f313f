package io.concordat.etcd.internal.auth;

import io.concordat.api.ServiceFront;
import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.net.internal.text.SavedText;
import io.concordat.text.internal.Logs;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The way back for an administrator who cannot log in: whoever runs a node can give root a second password there. */
public final class RescuePassword {
    public static final String SETTING = "etcd.rescue-password";

    /** How to use it, for errors and the log. */
    public static final String ADVICE =
            "set " + SETTING + " in one node.toml to a file with a second password for root, and restart that node";

    private static final int MOST_READ = 4_096;

    private RescuePassword() {}

    /** Null if the node has none. Spaces and line ends around it do not count. */
    public static @Nullable String of(ServiceFront.Context context) throws StartRefused {
        String name = context.settings().text(SETTING, "");
        if (name.isEmpty()) {
            return null;
        }
        Path file = context.directory().resolve(name);
        String password;
        try (InputStream in = Files.newInputStream(file)) {
            password =
                    SavedText.decode(in.readNBytes(MOST_READ), file.toString()).strip();
        } catch (CharConversionException e) {
            throw new StartRefused(ErrorCode.USAGE, SETTING + " names " + e.getMessage(), e);
        } catch (IOException e) {
            throw new StartRefused(
                    ErrorCode.USAGE, SETTING + " names " + file + ", which is no file that can be read", e);
        }
        if (password.isEmpty() || Bytes.utf8(password).length() > Passwords.MAX_BYTES) {
            throw new StartRefused(
                    ErrorCode.USAGE,
                    SETTING + " names " + file + ", which must hold a password of 1 to " + Passwords.MAX_BYTES
                            + " bytes");
        }
        Logs.of(RescuePassword.class)
                .warn(
                        "etcd's user root can log in at this node with the password in {}. Remove {} when root has a"
                                + " new password.",
                        file,
                        SETTING);
        return password;
    }
}
