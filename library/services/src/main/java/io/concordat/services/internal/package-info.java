/** What the clients of the services share. Not part of the API. */
@NullMarked
package io.concordat.services.internal;

import org.jspecify.annotations.NullMarked;
