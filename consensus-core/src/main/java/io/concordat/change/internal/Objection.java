package io.concordat.change.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.parts.Abilities;

/**
 * A member has seen a version of a group's machine do something that a later engine revision refuses. That is always a
 * mistake in the machine's code, and never one in a request: a client must not be able to hold an upgrade back.
 *
 * @param revision the first one that refuses it
 * @param cause the mistake and its cure
 */
public record Objection(int group, String version, int revision, String cause) {
    static final int LEAST_BYTES = 4 * Integer.BYTES;

    ByteWriter encode(ByteWriter out) {
        return out.u32(group).sized(Bytes.utf8(version)).u32(revision).sized(Bytes.utf8(cause));
    }

    static Objection decode(ByteReader in) throws MalformedException {
        return new Objection(in.u32(), Abilities.text(in), in.u32(), Abilities.text(in));
    }
}
