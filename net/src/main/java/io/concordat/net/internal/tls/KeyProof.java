package io.concordat.net.internal.tls;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.wire.HelloWire;
import io.concordat.transport.Frame;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** The signature of an enrolled key that it is at one end of one connection. */
record KeyProof(Bytes key, Bytes signature) {
    /** {@code binding}: see {@link KeyExchangeTap}. */
    static KeyProof of(Ed25519Key key, boolean dials, Bytes binding) {
        byte[] statement = statement(key.publicKey(), dials, binding);
        byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        Ed25519.sign(key.seed().toArray(), 0, statement, 0, statement.length, signature, 0);
        return new KeyProof(key.publicKey(), Bytes.wrap(signature));
    }

    boolean holds(boolean dials, Bytes binding) {
        byte[] statement = statement(key, dials, binding);
        return Ed25519.verify(signature.toArray(), 0, key.toArray(), 0, statement, 0, statement.length);
    }

    /** It names the end, so that the other one cannot send the proof back. */
    private static byte[] statement(Bytes key, boolean dials, Bytes binding) {
        Bytes purpose = Bytes.utf8("concordat/connection/1/" + (dials ? "dials" : "accepts") + "\n");
        return Bytes.concat(purpose, Bytes.concat(key, binding)).toArray();
    }

    Frame toFrame() {
        Bytes header = Protobuf.encode(
                HelloWire.KeyProof.newBuilder().setKey(Protobuf.string(key)).setSignature(Protobuf.string(signature)));
        return Frame.of(Frame.Kind.HELLO, 0, header, Bytes.EMPTY);
    }

    static KeyProof decode(Frame frame) throws MalformedException {
        if (frame.kind() != Frame.Kind.HELLO || !frame.payload().isEmpty()) {
            throw new MalformedException("expected the proof of a key, found " + frame.kind());
        }
        HelloWire.KeyProof wire = Protobuf.decode(HelloWire.KeyProof.parser(), frame.header());
        if (wire.getKey().size() != Ed25519.PUBLIC_KEY_SIZE
                || wire.getSignature().size() != Ed25519.SIGNATURE_SIZE) {
            throw new MalformedException("the proof of a key has a key of 32 bytes and a signature of 64");
        }
        return new KeyProof(Protobuf.bytes(wire.getKey()), Protobuf.bytes(wire.getSignature()));
    }
}
