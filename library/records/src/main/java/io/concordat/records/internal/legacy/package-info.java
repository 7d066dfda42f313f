/** How engine revisions before 5 read irregular bytes. */
@NullMarked
package io.concordat.records.internal.legacy;

import org.jspecify.annotations.NullMarked;
