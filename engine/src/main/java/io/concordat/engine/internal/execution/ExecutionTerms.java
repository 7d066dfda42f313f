package io.concordat.engine.internal.execution;

import io.concordat.batch.GroupContext;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;

/** All that decides the results of a group's log in one epoch, apart from the state and the machine. */
public record ExecutionTerms(GroupContext context, Limits limits, EpochStart epoch, EpochRules rules) {}
