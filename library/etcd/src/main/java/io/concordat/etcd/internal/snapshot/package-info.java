/** The files of {@code etcdctl snapshot save}: the one that this port writes, and that of etcd. */
@NullMarked
package io.concordat.etcd.internal.snapshot;

import org.jspecify.annotations.NullMarked;
