package io.concordat.simulation.internal.cpu;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.simulation.internal.time.ProcessCpu;
import io.concordat.simulation.internal.time.ProcessCpu.Work;

/** A key whose signatures cost its process time. */
public record ChargedSigner(Signer key, ProcessCpu cpu) implements Signer {
    @Override
    public Bytes publicKey() {
        return key.publicKey();
    }

    @Override
    public Bytes sign(Bytes message) {
        cpu.charge(Work.SIGNATURE, 1);
        return key.sign(message);
    }
}
