/**
 * The rules and formats of earlier engine revisions and of data format 1. A log may be of any age and must give the
 * same state as then, byte for byte, because checkpoints have signed its hash. The rules of an epoch are chosen when
 * its group is opened, those of sessions once per batch, and a stored entry is converted where it is read.
 */
@NullMarked
package io.concordat.engine.internal.legacy;

import org.jspecify.annotations.NullMarked;
