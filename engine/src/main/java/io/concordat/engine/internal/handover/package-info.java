/** The parts of a handover that need no running replica: messages, learners, catching up, and what a node provides. */
@NullMarked
package io.concordat.engine.internal.handover;

import org.jspecify.annotations.NullMarked;
