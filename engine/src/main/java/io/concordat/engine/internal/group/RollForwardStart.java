package io.concordat.engine.internal.group;

import io.concordat.change.Configuration;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.protocol.LogWrite.LogTail;
import org.jspecify.annotations.Nullable;

/**
 * The newest state of a member with a large store, from which it could execute the epochs that it has missed. It never
 * begins with an older one, because readers of the store would then see its state go back.
 *
 * @param snapshot the newest stored state; null if it is older than that of the replica
 * @param charter the charter of {@code epoch}; null if only the state itself can name it, as a base does
 */
record RollForwardStart(
        long epoch, LogTail position, long storeBytes, @Nullable Manifest snapshot, @Nullable Configuration charter) {}
