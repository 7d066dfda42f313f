/** Raft's proof: rules, the paper's sections, and whole clusters scripted as text. */
@NullMarked
package io.concordat.raft;

import org.jspecify.annotations.NullMarked;
