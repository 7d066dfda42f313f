/** What programs and services do with the client of a group, and how it ends. */
@NullMarked
package io.concordat.client.internal.group;

import org.jspecify.annotations.NullMarked;
