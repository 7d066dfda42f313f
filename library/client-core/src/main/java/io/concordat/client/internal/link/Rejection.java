package io.concordat.client.internal.link;

import io.concordat.error.ErrorCode;

/** Why connections of this client are refused, where waiting does not help. */
public record Rejection(ErrorCode code, String message) {}
