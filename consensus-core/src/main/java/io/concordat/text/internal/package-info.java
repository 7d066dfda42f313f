/** Text from users on its way into logs and messages, where it must stay text. */
@NullMarked
package io.concordat.text.internal;

import org.jspecify.annotations.NullMarked;
