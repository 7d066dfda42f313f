/** Members without ports: the group of one inside a program, and the members of a test cluster. */
@NullMarked
package io.concordat.node.internal.local;

import org.jspecify.annotations.NullMarked;
