/** Rules for futures, durations and the code of users, shared by all clients. Not part of the API. */
@NullMarked
package io.concordat.client.internal;

import org.jspecify.annotations.NullMarked;
