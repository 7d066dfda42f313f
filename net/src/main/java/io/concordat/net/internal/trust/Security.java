package io.concordat.net.internal.trust;

import io.concordat.bytes.Bytes;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.tls.TlsIdentity;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How connections are authenticated: by TLS with pinned keys, or not at all in a cluster that was created insecure.
 * There is no third way, so that a configuration error never turns TLS off.
 *
 * @param identity null in an insecure cluster
 * @param publicKey the key of this process
 * @param trust empty in an insecure cluster
 */
public record Security(@Nullable TlsIdentity identity, Bytes publicKey, PinnedTrust trust) {
    /** {@code certificates} are checked in addition to the pinned keys. */
    public static Security tls(Ed25519Key key, PinnedTrust trust, @Nullable TlsCertificates certificates) {
        return new Security(new TlsIdentity(key, certificates), key.publicKey(), trust);
    }

    /** No TLS and no authentication, for comparison only. */
    public static Security insecure(Bytes publicKey) {
        return new Security(null, publicKey, new PinnedTrust(new TreeMap<>(), Set.of(), Set.of()));
    }

    public boolean tls() {
        return identity != null;
    }

    public @Nullable TlsCertificates certificates() {
        return identity == null ? null : identity.certificates();
    }

    /**
     * The keys enrolled for each role, compared byte for byte. No certificate authority and no host name can stand in
     * for them: a key has only the roles for which it is listed.
     *
     * @param members each node's public key
     * @param clients keys that may use the client port
     * @param admins keys that may use the client port as administrators
     */
    public record PinnedTrust(SortedMap<Integer, Bytes> members, Set<Bytes> clients, Set<Bytes> admins) {
        public PinnedTrust {
            members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
            clients = Collections.unmodifiableSet(new TreeSet<>(clients));
            admins = Collections.unmodifiableSet(new TreeSet<>(admins));
            Set<Bytes> seen = new TreeSet<>();
            for (Bytes key : members.values()) {
                // With one key for two nodes, either could vote as the other. A node's key must not open the client
                // port.
                if (key.length() != 32 || !seen.add(key) || clients.contains(key) || admins.contains(key)) {
                    throw new IllegalArgumentException("a node's key must have 32 bytes and no other use: " + key);
                }
            }
        }
    }
}
