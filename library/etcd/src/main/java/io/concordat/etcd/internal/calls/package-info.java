/** What each call of etcd's API does, apart from how it travels. */
@NullMarked
package io.concordat.etcd.internal.calls;

import org.jspecify.annotations.NullMarked;
