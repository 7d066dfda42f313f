/** Long queries beside the writes of a PBFT group. */
@NullMarked
package io.concordat.acceptance.reports;

import org.jspecify.annotations.NullMarked;
