package io.concordat.etcd.internal.auth;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.state.Accounts;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.function.LongSupplier;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Issues and checks tokens. A token has a code that is made with the store's secret, and then a dot and the seal of the
 * member that has issued it. So it is valid at every node, and a login writes nothing to the log. It ends with that
 * member's key, and as etcd's does: with the user, the password or authentication, and five minutes after this node has
 * last seen it. Thread-safe.
 */
public final class Tokens {
    private static final long LIFE_MILLIS = 300_000;
    private static final Bytes DOMAIN = Bytes.utf8("concordat/etcd/token/1\n");
    private static final int SIGNATURE_BYTES = 16;
    /** The signature and the time of issue. The name of the user follows. */
    private static final int HEAD_BYTES = SIGNATURE_BYTES + Long.BYTES;

    private static final int MOST_REMEMBERED = 20_000;

    private final Bytes cluster;
    private final MemberSeals seals;
    private final LongSupplier wallMillis;
    /** By signature, the longest unused first. A forgotten token ends early, and its client logs in again. */
    private final LinkedHashMap<Bytes, Long> lastUse = new LinkedHashMap<>();

    /** {@code cluster}: its id. A restored cluster has another one, and takes no token of the lost one. */
    public Tokens(Bytes cluster, MemberSeals seals, LongSupplier wallMillis) {
        this.seals = seals;
        this.cluster = cluster;
        this.wallMillis = wallMillis;
    }

    public String issue(Accounts accounts, StoredUser user) {
        long now = wallMillis.getAsLong();
        Bytes code = signature(accounts, user, now);
        String token = encode(new ByteWriter(64)
                .raw(code)
                .u64(now)
                .raw(Bytes.utf8(user.getName()))
                .toBytes());
        Bytes seal = seals.ofToken(code);
        return seal.isEmpty() ? token : token + "." + encode(seal);
    }

    private static String encode(Bytes bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toArray());
    }

    /** Throws unless {@code token} is valid. Authentication must be enabled. */
    public StoredUser userOf(String token, Accounts accounts) {
        int dot = token.indexOf('.');
        Bytes bytes = decode(dot < 0 ? token : token.substring(0, dot));
        Bytes seal = dot < 0 ? Bytes.EMPTY : decode(token.substring(dot + 1));
        StoredUser user = bytes.length() <= HEAD_BYTES
                ? null
                : accounts.findUser(
                        bytes.slice(HEAD_BYTES, bytes.length() - HEAD_BYTES).toUtf8());
        if (user != null) {
            long issued = bytes.u64(SIGNATURE_BYTES);
            Bytes expected = signature(accounts, user, issued);
            byte[] shown = bytes.slice(0, SIGNATURE_BYTES).toArray();
            if (MessageDigest.isEqual(expected.toArray(), shown)
                    && seals.acceptsToken(expected, seal)
                    && renew(expected, issued)) {
                return user;
            }
        }
        throw EtcdError.INVALID_TOKEN.exception();
    }

    private static Bytes decode(String token) {
        try {
            return Bytes.wrap(Base64.getUrlDecoder().decode(token));
        } catch (IllegalArgumentException e) {
            return Bytes.EMPTY;
        }
    }

    private synchronized boolean renew(Bytes signature, long issued) {
        long now = wallMillis.getAsLong();
        Long used = lastUse.remove(signature);
        if (now - (used == null ? issued : used) > LIFE_MILLIS) {
            return false;
        }
        lastUse.put(signature, now);
        if (lastUse.size() > MOST_REMEMBERED) {
            lastUse.remove(lastUse.keySet().iterator().next());
        }
        return true;
    }

    private Bytes signature(Accounts accounts, StoredUser user, long issued) {
        byte[] signed = new ByteWriter(192)
                .raw(DOMAIN)
                .sized(cluster)
                .sized(Protobuf.bytes(user.getNameBytes()))
                .u64(user.getStamp())
                .u64(issued)
                .toBytes()
                .toArray();
        HMac mac = new HMac(new SHA256Digest());
        mac.init(new KeyParameter(accounts.secret().toArray()));
        mac.update(signed, 0, signed.length);
        byte[] whole = new byte[mac.getMacSize()];
        mac.doFinal(whole, 0);
        return Bytes.wrap(whole, 0, SIGNATURE_BYTES);
    }
}
