package io.concordat.api.internal;

/** The context of a call, as one machine passes it to another that it contains. See {@link EngineCall#of}. */
public interface WrappedCall {
    /** The context that the outer machine got. */
    Object wrapped();
}
