/** What the client shares with the command line. Not part of the API. */
@NullMarked
package io.concordat.remote.internal;

import org.jspecify.annotations.NullMarked;
