/**
 * State machines whose requests are records, and their codecs: see {@link io.concordat.records.RecordMachine} and
 * {@link io.concordat.records.RecordCodec}.
 *
 * <p>The format is CBOR. A program in another language must follow these rules:
 *
 * <ul>
 *   <li>A case of a sealed interface, and a boxed {@code Float}, are written as {@code [name, value]}. The value is not
 *       null.
 *   <li>A negative big number n is written as tag 3 with -n, whereas RFC 8949 has -1 - n. The first bit of a big number
 *       must be 0.
 *   <li>Text must be valid UTF-8, and a key is text or a {@code long}. An item has at most one tag. String references
 *       are refused.
 *   <li>Write each value in its own type. Conversions on which Jackson's versions differ are refused, such as {@code
 *       "+1"} to a number, or {@code 0.5} to a string. So is a float for a big number.
 * </ul>
 *
 * <p>A command that breaks these rules gets {@code MALFORMED}. To see the reason, pass its bytes to the codec's {@code
 * decode}.
 */
@NullMarked
package io.concordat.records;

import org.jspecify.annotations.NullMarked;
