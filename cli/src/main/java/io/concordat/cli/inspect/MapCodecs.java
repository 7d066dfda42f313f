package io.concordat.cli.inspect;

import io.concordat.bytes.Bytes;

/** The codecs of one typed map, whose keys begin with {@code prefix} in the machine's state. */
record MapCodecs(String name, Bytes prefix, VersionedCodec keys, VersionedCodec values) {
    boolean holds(Bytes key) {
        return key.length() >= prefix.length() && key.slice(0, prefix.length()).equals(prefix);
    }
}
