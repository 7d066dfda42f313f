/** A member while it runs: its replicas, and how its connections, files and services follow the epochs. */
@NullMarked
package io.concordat.node.internal.member;

import org.jspecify.annotations.NullMarked;
