/** Planning for members of release 0.6 and older, which report neither their heaps nor their states. */
@NullMarked
package io.concordat.memory.internal.legacy;

import org.jspecify.annotations.NullMarked;
