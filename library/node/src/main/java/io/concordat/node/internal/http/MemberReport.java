package io.concordat.node.internal.http;

import io.concordat.transport.wire.ClientWire.StatusReply;
import org.jspecify.annotations.Nullable;

/**
 * What one member says about one group. Under PBFT it proves nothing.
 *
 * @param status null if the member has not answered; then {@code error} says why
 */
record MemberReport(String group, int node, @Nullable StatusReply status, String error) {}
