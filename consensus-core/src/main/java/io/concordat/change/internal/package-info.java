/**
 * What members and clients sign, store and exchange to go from one epoch to the next. engine/handover.md
 * explains the rules. All decoders accept hostile input.
 */
@NullMarked
package io.concordat.change.internal;

import org.jspecify.annotations.NullMarked;
