/**
 * Changes that need k of n administrators. The rule applies where a member decides to sign READY. A quorum of those
 * signatures includes that of a correct member, so logs, certificates and protocols need not mention administrators.
 */
@NullMarked
package io.concordat.approval.internal;

import org.jspecify.annotations.NullMarked;
