package io.concordat.config;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The members and accepted client keys of a group, in one configuration epoch. The encoding is part of the log and
 * therefore canonical: members are ordered by number, clients by key.
 */
public record Membership(long epoch, List<Member> members, List<Bytes> clientKeys, List<Bytes> adminKeys) {
    private static final int MAX = 1_024;

    public Membership(long epoch, List<Member> members, List<Bytes> clientKeys) {
        this(epoch, members, clientKeys, List.of());
    }

    public Membership {
        members = members.stream().sorted(Comparator.comparingInt(Member::node)).toList();
        clientKeys = clientKeys.stream().sorted().toList();
        adminKeys = adminKeys.stream().sorted().toList();
        for (int i = 1; i < members.size(); i++) {
            if (members.get(i - 1).node() == members.get(i).node()) {
                throw new IllegalArgumentException("node " + members.get(i).node() + " appears twice");
            }
        }
        if (members.isEmpty()) {
            throw new IllegalArgumentException("a group has at least one member");
        }
    }

    public Optional<Member> member(int node) {
        for (Member member : members) {
            if (member.node() == node) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    public boolean contains(int node) {
        return member(node).isPresent();
    }

    /** The configuration in log and snapshots. Members change only through the log, clients at restarts. */
    public Membership withoutClients() {
        return new Membership(epoch, members, List.of());
    }

    public Bytes encode() {
        ByteWriter writer = new ByteWriter(16 + 40 * (members.size() + clientKeys.size()))
                .u64(epoch)
                .list(members, (member, out) -> out.u32(member.node()).raw(member.publicKey()))
                .list(clientKeys, (key, out) -> out.raw(key));
        // Data format 1 stored clients and had no list of administrators. Its hashes and signatures cover those bytes.
        if (clientKeys.isEmpty() || !adminKeys.isEmpty()) {
            writer.list(adminKeys, (key, out) -> out.raw(key));
        }
        return writer.toBytes();
    }

    public static Membership decode(Bytes encoded) throws MalformedException {
        ByteReader in = new ByteReader(encoded);
        long epoch = in.u64();
        try {
            List<Member> members = bounded(in.list(36, each -> new Member(each.u32(), each.raw(32))));
            List<Bytes> clientKeys = bounded(in.list(32, each -> each.raw(32)));
            List<Bytes> adminKeys = in.remaining() == 0 && !clientKeys.isEmpty()
                    ? List.of()
                    : bounded(in.list(32, each -> each.raw(32)));
            in.end();
            return new Membership(epoch, members, clientKeys, adminKeys);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("membership: " + e.getMessage(), e);
        }
    }

    private static <T> List<T> bounded(List<T> keys) throws MalformedException {
        if (keys.size() > MAX) {
            throw new MalformedException("membership lists " + keys.size() + " keys, the limit is " + MAX);
        }
        return keys;
    }

    /** A member: its node number, which is never reused, and its Ed25519 public key, 32 bytes. */
    public record Member(int node, Bytes publicKey) {
        public Member {
            if (node <= 0) {
                throw new IllegalArgumentException("node numbers start at 1: " + node);
            }
            if (publicKey.length() != 32) {
                throw new IllegalArgumentException("an Ed25519 public key has 32 bytes, not " + publicKey.length());
            }
        }
    }
}
