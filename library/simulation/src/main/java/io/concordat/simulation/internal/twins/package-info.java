/**
 * Twins (Bano et al., OPODIS'21): two unmodified copies of a replica with one identity, in a network that a scenario
 * splits round by round. Together the two correct copies contradict themselves as a Byzantine replica does. Small
 * scopes are tested completely, larger ones at random.
 */
@NullMarked
package io.concordat.simulation.internal.twins;

import org.jspecify.annotations.NullMarked;
