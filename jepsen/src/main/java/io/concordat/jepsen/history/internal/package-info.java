/** What the checker shares with the command line. It is not part of the API. */
@NullMarked
package io.concordat.jepsen.history.internal;

import org.jspecify.annotations.NullMarked;
