/**
 * The floor, which replicates commands with Concordat's libraries but without its engine or any protocol. It is in
 * this module because it needs the class path of the build that is measured.
 */
@NullMarked
package io.concordat.benchmark.floor;

import org.jspecify.annotations.NullMarked;
