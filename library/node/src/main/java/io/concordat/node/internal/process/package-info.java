/** What a node needs from its process: JVM options, file locks, ports and an orderly end. */
@NullMarked
package io.concordat.node.internal.process;

import org.jspecify.annotations.NullMarked;
