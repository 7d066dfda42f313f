/**
 * How the services executed commands under earlier engine revisions. A log may be of any age and must give the same
 * state as then, byte for byte. Each state machine chooses its rules where a command or a stored record enters it.
 */
@NullMarked
package io.concordat.services.internal.legacy;

import org.jspecify.annotations.NullMarked;
