package io.concordat.simulation.internal.byzantine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.crypto.wire.EnvelopeWire.EnvelopeHeader;
import io.concordat.crypto.wire.EnvelopeWire.SignedHeader;
import io.concordat.engine.internal.clocks.ClockMessage;
import io.concordat.engine.internal.clocks.ClockMessage.ClockAnswer;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.Envelope;
import org.jspecify.annotations.Nullable;

/** Reads and forges the frames in which nodes tell each other their clocks. */
public final class ClockFrames {
    private ClockFrames() {}

    /** Null for any other frame. */
    public static @Nullable ClockAnswer answerIn(Frame frame) {
        try {
            return frame.group() == ClockMessage.GROUP
                            && Envelope.parse(frame).decode(ClockMessage::decode, Limits.DEFAULTS)
                                    instanceof ClockAnswer answer
                    ? answer
                    : null;
        } catch (MalformedException | BadSignatureException e) {
            return null;
        }
    }

    /** {@code answer} on the route of the frame {@code correct}. */
    static Frame instead(Frame correct, ClockAnswer answer, Signer signer) {
        try {
            SignedHeader outer = SignedHeader.parseFrom(correct.header().toArray());
            return EngineMessages.along(EnvelopeHeader.parseFrom(outer.getHeader()), signer)
                    .write(answer);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("a correct frame has an envelope", e);
        }
    }
}
