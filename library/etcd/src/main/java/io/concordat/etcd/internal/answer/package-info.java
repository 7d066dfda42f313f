/** Responses that are read from the store while they are sent, so that their size does not matter for the heap. */
@NullMarked
package io.concordat.etcd.internal.answer;

import org.jspecify.annotations.NullMarked;
