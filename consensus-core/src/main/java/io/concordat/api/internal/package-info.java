/** What the parts of the API share with the engine, and programs must not see. */
@NullMarked
package io.concordat.api.internal;

import org.jspecify.annotations.NullMarked;
