package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * The Merkle root of a tree, by SHA-256. Known hashes are reused, so only what has changed since the last root is
 * hashed. Part of the format: see engine/snapshots.md. Not thread-safe; several may work on one tree.
 */
final class TreeDigest {
    private static final Bytes ROOT = Bytes.utf8("concordat/state/2\n");
    private static final byte LEAF = 0;
    private static final byte BRANCH = 1;
    private static final byte LARGE = 2;

    private final MessageDigest sha = Hash.newDigest();
    private final ByteBuffer node = ByteBuffer.allocate(1 + TreeNode.MAX_WIDTH * (2 + Entries.SMALL));

    Hash root(TreeNode top) {
        return Hash.of(ROOT, Bytes.wrap(of(top)));
    }

    byte[] of(TreeNode top) {
        byte[] known = top.hash;
        if (known != null) {
            return known;
        }
        if (top instanceof TreeLeaf leaf) {
            node.clear().put(LEAF);
            for (Object entry : leaf.entries) {
                add(entry);
            }
        } else {
            TreeNode[] children = ((TreeBranch) top).children;
            for (TreeNode child : children) {
                of(child);
            }
            node.clear().put(BRANCH);
            for (TreeNode child : children) {
                node.put(of(child));
            }
        }
        sha.update(node.array(), 0, node.position());
        byte[] fresh = sha.digest();
        top.hash = fresh;
        return fresh;
    }

    private void add(Object entry) {
        if (entry instanceof byte[] packed) {
            node.put((byte) packed.length).put(packed);
            return;
        }
        Entries.Apart apart = (Entries.Apart) entry;
        byte[] known = apart.hash;
        if (known == null && Entries.isSmall(apart.key.length, apart.value.length)) {
            add(Entries.of(Bytes.wrap(apart.key), Bytes.wrap(apart.value)));
            return;
        }
        if (known == null) {
            known = ofLarge(apart);
            apart.hash = known;
        }
        node.put((byte) 0).put(known);
    }

    byte[] ofLarge(Entries.Apart entry) {
        beginLarge(sha, entry.key.length);
        sha.update(entry.key);
        return sha.digest(entry.value);
    }

    /** Key and value follow. */
    static void beginLarge(MessageDigest sha, int keyLength) {
        sha.update(ByteBuffer.allocate(5).put(LARGE).putInt(keyLength).array());
    }
}
