/** Records and texts of engine revision 1. The code that reads them calls these conversions. */
@NullMarked
package io.concordat.services.internal.legacy.formats;

import org.jspecify.annotations.NullMarked;
