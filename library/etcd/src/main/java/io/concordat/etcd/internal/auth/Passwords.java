package io.concordat.etcd.internal.auth;

import com.google.protobuf.ByteString;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.etcd.internal.state.Accounts;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.jspecify.annotations.Nullable;

/** Hashes and checks passwords with bcrypt, as etcd does. Thread-safe; the work runs in a {@link HashQueue}. */
public final class Passwords {
    /** bcrypt ignores the rest. New passwords may not be longer, but older releases of etcd have stored such ones. */
    static final int MAX_BYTES = 72;

    private static final int COST = 10;
    private static final int SALT_BYTES = 16;
    /** A higher cost would let one login hold the queue for seconds. */
    private static final Pattern USABLE = Pattern.compile("\\$2[aby]\\$(0[4-9]|1[0-4])\\$[./A-Za-z0-9]{53}");
    /** No user has this name. */
    private static final String NEW_PASSWORDS = "";

    private static final int MOST_REMEMBERED = 4_096;

    private final HashQueue queue;
    private final SecureRandom random = new SecureRandom();
    private final Bytes pepper = Bytes.wrap(randomBytes(32));
    private final @Nullable String rescueHash;
    /**
     * A fast hash of the password that has matched each slow hash, so that many clients of one user can connect at
     * once. Only jobs of the queue read it: an answer past the queue would let a client guess at full speed.
     */
    private final LinkedHashMap<String, byte[]> matched = new LinkedHashMap<>();

    /** {@code rescue}: a second password for root at this node; null for none. */
    public Passwords(HashQueue queue, @Nullable String rescue) {
        this.queue = queue;
        this.rescueHash = rescue == null ? null : bcrypt(utf8(rescue));
    }

    public byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] utf8(String password) {
        return password.getBytes(StandardCharsets.UTF_8);
    }

    private String bcrypt(byte[] password) {
        return OpenBSDBCrypt.generate("2a", password, randomBytes(SALT_BYTES), COST);
    }

    public CompletableFuture<ByteString> hash(String password) {
        byte[] bytes = utf8(password);
        if (bytes.length > MAX_BYTES) {
            throw new EtcdException(EtcdException.UNKNOWN, "bcrypt: password length exceeds " + MAX_BYTES + " bytes");
        }
        return queue.submit(NEW_PASSWORDS, () -> ByteString.copyFromUtf8(bcrypt(bytes)));
    }

    /** A hash that a client has made. Throws unless it is empty, or logins can be checked against it. */
    public static ByteString given(String base64) {
        ByteString hash;
        try {
            hash = ByteString.copyFrom(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            throw unusable();
        }
        if (!hash.isEmpty() && !USABLE.matcher(hash.toStringUtf8()).matches()) {
            throw unusable();
        }
        return hash;
    }

    private static EtcdException unusable() {
        return new EtcdException(
                EtcdException.INVALID_ARGUMENT,
                "concordat: hashedPassword is not the base64 of a bcrypt hash with a cost from 4 to 14");
    }

    public boolean hasRescue() {
        return rescueHash != null;
    }

    /** Whether {@code user} may log in with {@code password}. */
    public CompletableFuture<Boolean> check(StoredUser user, String password) {
        String rescue = user.getName().equals(Accounts.ROOT) ? rescueHash : null;
        if (user.getNoPassword() && rescue == null) {
            throw new EtcdException(
                    EtcdException.UNKNOWN, "auth: authentication failed, password was given for no password user");
        }
        String hash = user.getHash().toStringUtf8();
        if (rescue == null && !hash.isEmpty() && !USABLE.matcher(hash).matches()) {
            // Only a snapshot of etcd can bring such a hash.
            throw new EtcdException(
                    EtcdException.UNKNOWN,
                    "concordat: the password of this user is not stored as a bcrypt hash with a cost from 4 to 14."
                            + " Set it again with `etcdctl user passwd`. For root, first " + RescuePassword.ADVICE);
        }
        byte[] whole = utf8(password);
        byte[] bytes = Arrays.copyOf(whole, Math.min(whole.length, MAX_BYTES));
        return queue.submit(user.getName(), () -> matches(hash, bytes) || (rescue != null && matches(rescue, bytes)));
    }

    private boolean matches(String hash, byte[] password) {
        byte[] fast = Hash.of(pepper, Bytes.wrap(password)).bytes().toArray();
        if (MessageDigest.isEqual(matched.get(hash), fast)) {
            return true;
        } else if (!USABLE.matcher(hash).matches() || !OpenBSDBCrypt.checkPassword(hash, password)) {
            return false;
        }
        matched.put(hash, fast);
        if (matched.size() > MOST_REMEMBERED) {
            matched.remove(matched.keySet().iterator().next());
        }
        return true;
    }
}
