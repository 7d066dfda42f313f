package io.concordat.records.internal.cbor;

import java.io.IOException;

/** Bytes that some versions of Jackson may accept, and others refuse or read as another value. */
public final class IrregularInput extends IOException {
    private static final long serialVersionUID = 1L;

    public IrregularInput(String what) {
        super(what);
    }
}
