/** Carries out a change of the cluster: surveys the members, collects their consent, and submits the change. */
@NullMarked
package io.concordat.client.internal.change;

import org.jspecify.annotations.NullMarked;
