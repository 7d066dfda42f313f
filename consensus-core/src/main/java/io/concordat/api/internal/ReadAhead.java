package io.concordat.api.internal;

import io.concordat.bytes.Bytes;
import java.util.concurrent.atomic.AtomicLong;

/** The keyed state of a rehearsal, which can have entries loaded for later commands. No result depends on it. */
public interface ReadAhead {
    /** A number that all rehearsals of the group share under this key, so that each loads other entries. */
    AtomicLong cursor(Bytes key);

    /** Has another thread load the entry, unless too many wait. */
    void loadSoon(Bytes key);

    /** How many commands are being rehearsed together. */
    int commands();
}
