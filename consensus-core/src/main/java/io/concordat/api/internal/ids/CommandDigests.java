package io.concordat.api.internal.ids;

import io.concordat.api.Codec;
import io.concordat.api.StateRequests;
import io.concordat.api.internal.WholeText;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.util.Map;
import java.util.TreeMap;

/**
 * The digests of one command and its caller, by which {@link StateRequests} recognizes a repeat. That of the bytes as
 * they were sent outlasts any change of the codec. That of the request as the machine encodes it also matches a client
 * of another version. They are part of the replicated state, so no release may change them.
 */
public final class CommandDigests<Q> {
    private static final int BYTES = ExpiringEntries.KEY_BYTES;

    /** Encoding writes out every default, so a crafted command may grow a hundredfold. */
    private static final int MOST_BYTES_ENCODED_AGAIN = 256 << 10;

    private final String caller;
    private final Bytes command;
    private final Codec<Q> ofAllVersions;
    private final Codec<Q> active;
    private final Bytes asSent;
    private final Map<String, Bytes> byVersion = new TreeMap<>();

    public CommandDigests(String caller, Bytes command, Codec<Q> ofAllVersions, Codec<Q> active) {
        this.caller = caller;
        this.command = command;
        this.ofAllVersions = ofAllVersions;
        this.active = active;
        this.asSent = digest(caller, command);
    }

    @SuppressWarnings("ReferenceEquality") // Comparing the bytes would read the whole command for each id.
    public boolean areOf(String otherCaller, Bytes otherCommand) {
        return command == otherCommand && caller.equals(otherCaller);
    }

    /** Both digests, or only one in the usual case that they are equal. */
    public Bytes toStore(String version) {
        Bytes encoded = asOf(version);
        return encoded.equals(asSent) ? asSent : Bytes.concat(asSent, encoded);
    }

    /** Whether this command repeats the one for which {@code version} has stored these digests. */
    public boolean match(Bytes stored, String version) {
        Bytes encoded = stored.slice(stored.length() - BYTES, BYTES);
        return stored.slice(0, BYTES).equals(asSent) || encoded.equals(asSent) || encoded.equals(asOf(version));
    }

    private Bytes asOf(String version) {
        return command.length() > MOST_BYTES_ENCODED_AGAIN
                ? asSent
                : byVersion.computeIfAbsent(version, this::encodedAgain);
    }

    private Bytes encodedAgain(String version) {
        try {
            Bytes encoded = ofAllVersions.asOf(version).encode(active.decode(command));
            return encoded.equals(command) ? asSent : digest(caller, encoded);
        } catch (MalformedException | RuntimeException e) {
            // The request uses a part of a later version, or the codec reads more than it can write.
            return asSent;
        }
    }

    public static Bytes digest(String text, Bytes more) {
        Bytes utf8 = WholeText.utf8(text);
        Bytes sized = new ByteWriter(Integer.BYTES + utf8.length()).sized(utf8).toBytes();
        return Hash.of(sized, more).bytes().slice(0, BYTES);
    }
}
