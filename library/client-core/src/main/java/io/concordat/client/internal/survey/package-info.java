/** Asks all members one question, and judges their reports. */
@NullMarked
package io.concordat.client.internal.survey;

import org.jspecify.annotations.NullMarked;
