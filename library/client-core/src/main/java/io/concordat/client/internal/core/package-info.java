/** Connects the parts of one client, and takes them from epoch to epoch. */
@NullMarked
package io.concordat.client.internal.core;

import org.jspecify.annotations.NullMarked;
