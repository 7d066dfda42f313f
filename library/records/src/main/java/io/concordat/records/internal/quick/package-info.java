/**
 * A shortcut past Jackson for plain records. It writes Jackson's bytes, and reads only bytes in that layout. It gives
 * no verdict of its own: whatever it cannot handle goes to Jackson.
 */
@NullMarked
package io.concordat.records.internal.quick;

import org.jspecify.annotations.NullMarked;
