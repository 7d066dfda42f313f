/** The buckets that engine revision 2 has stored. Each keeps its rules until a command uses it. */
@NullMarked
package io.concordat.services.limiter.state.legacy;

import org.jspecify.annotations.NullMarked;
