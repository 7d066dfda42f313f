/** How the store executed logs before engine revision 4. These rules never change. */
@NullMarked
package io.concordat.etcd.internal.state.legacy;

import org.jspecify.annotations.NullMarked;
