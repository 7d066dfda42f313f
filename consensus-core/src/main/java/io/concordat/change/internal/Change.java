package io.concordat.change.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import java.util.List;

/** The command that ends an epoch: the payload of {@code Bundle.change}. */
public sealed interface Change {
    Configuration next();

    Bytes encode();

    /** For group 0, from an administrator. */
    record Decision(Proposal proposal, List<Ready> ready) implements Change {
        @Override
        public Configuration next() {
            return proposal.next();
        }

        @Override
        public Bytes encode() {
            return proposal.encode(new ByteWriter(4_096).u8(1))
                    .list(ready, Ready::encode)
                    .toBytes();
        }
    }

    /** For every other group, from any voter: the proof of what group 0 has decided. */
    record Adoption(HandoverCertificate certificate, Configuration next) implements Change {
        @Override
        public Bytes encode() {
            return certificate
                    .encode(new ByteWriter(4_096).u8(2))
                    .sized(next.encode())
                    .toBytes();
        }
    }

    static Change decode(ByteReader in) throws MalformedException {
        int kind = in.u8();
        return switch (kind) {
            case 1 -> new Decision(Proposal.decode(in), in.list(Ready.LENGTH, Ready::decode));
            case 2 ->
                new Adoption(HandoverCertificate.decode(in), Configuration.decode(in.sized(Configuration.MAX_BYTES)));
            default -> throw new MalformedException("a change of kind " + kind);
        };
    }
}
