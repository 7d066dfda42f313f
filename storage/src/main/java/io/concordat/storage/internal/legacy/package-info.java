/** What release 0.1 wrote differently, in data format 1. It is converted or recognized where a directory is opened. */
@NullMarked
package io.concordat.storage.internal.legacy;

import org.jspecify.annotations.NullMarked;
