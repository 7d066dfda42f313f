/** CBOR (RFC 8949) without a library, for the decisions that must not depend on the version of one. */
@NullMarked
package io.concordat.records.internal.cbor;

import org.jspecify.annotations.NullMarked;
