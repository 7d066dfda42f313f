package io.concordat.engine.internal.execution;

import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one bundle: the fields of a REPLIES frame.
 *
 * @param count results in {@code results}, or with an error the commands without a result. Without an error it is
 *     smaller than the bundle's only when the session's reply cache was full; the rest was not executed and may be sent
 *     again
 * @param error why the bundle as a whole has no results, or null
 * @param results the payload of a REPLIES frame: per command u8 outcome, u32 length, bytes
 * @param origin null unless these are the results of commands. It is not sent
 */
public record BundleResult(
        Bytes session,
        Bytes clientKey,
        Bundle.Kind kind,
        long firstNumber,
        int count,
        @Nullable ErrorCode error,
        String message,
        Bytes results,
        @Nullable Origin origin) {
    /** The commands from {@code firstNumber} on were executed from {@code bundle}. Those before got cached replies. */
    public record Origin(Hash bundle, long firstNumber) {}

    static BundleResult executed(Bundle bundle, int count, Bytes results, long firstExecuted) {
        return of(bundle, count, results, new Origin(bundle.digest(), firstExecuted));
    }

    static BundleResult of(Bundle bundle, int count, Bytes results) {
        return of(bundle, count, results, null);
    }

    private static BundleResult of(Bundle bundle, int count, Bytes results, @Nullable Origin origin) {
        return new BundleResult(
                bundle.session(),
                bundle.clientKey(),
                bundle.kind(),
                bundle.firstNumber(),
                count,
                null,
                "",
                results,
                origin);
    }

    static BundleResult failed(Bundle bundle, ErrorCode error, String message) {
        return new BundleResult(
                bundle.session(),
                bundle.clientKey(),
                bundle.kind(),
                bundle.firstNumber(),
                bundle.count(),
                error,
                message,
                Bytes.EMPTY,
                null);
    }

    /** For bundles without commands: the number that the client continues from, see {@code first_number} of REPLIES. */
    BundleResult withNumber(long number) {
        return new BundleResult(session, clientKey, kind, number, count, error, message, results, origin);
    }

    /** How many of the bundle's commands were executed now, and not answered from stored replies or refused. */
    public long newCommands() {
        return origin == null ? 0 : firstNumber + count - origin.firstNumber();
    }

    /** The results one by one; empty with an error. */
    public List<CommandResult> commands() {
        if (error != null) {
            return List.of();
        }
        ByteReader in = new ByteReader(results);
        List<CommandResult> commands = new ArrayList<>(count);
        try {
            for (int i = 0; i < count; i++) {
                boolean refused = in.u8() == ReplyGroup.REFUSED;
                commands.add(new CommandResult(firstNumber + i, refused, in.sized(in.remaining())));
            }
            in.end();
        } catch (MalformedException e) {
            throw new IllegalStateException("results that we have encoded ourselves", e);
        }
        return commands;
    }

    /**
     * The same result in parts of at most {@code mostBytes} of results each, because replies of a thousand commands may
     * exceed a frame. A single reply larger than that can never be sent: REPLY_DROPPED takes its place.
     */
    public List<BundleResult> parts(int mostBytes) {
        if (results.length() <= mostBytes) {
            return List.of(this);
        }
        if (kind != Bundle.Kind.COMMANDS) {
            String why = tooLarge("answer", results.length(), mostBytes);
            return List.of(new BundleResult(
                    session, clientKey, kind, firstNumber, count, ErrorCode.REPLY_DROPPED, why, Bytes.EMPTY, null));
        }
        List<BundleResult> parts = new ArrayList<>();
        ByteWriter part = new ByteWriter(64);
        int first = 0;
        int offset = 0;
        for (CommandResult command : commands()) {
            int length = command.bytes().length();
            boolean fits = ReplyGroup.RESULT_HEAD + length <= mostBytes;
            Bytes bytes = fits
                    ? command.bytes()
                    : Bytes.utf8(ErrorCode.REPLY_DROPPED + " the command was executed, but "
                            + tooLarge("its reply", length, mostBytes));
            if (offset > first && part.size() + ReplyGroup.RESULT_HEAD + bytes.length() > mostBytes) {
                parts.add(part(first, offset, part.toBytes()));
                part = new ByteWriter(64);
                first = offset;
            }
            part.u8(fits && !command.refused() ? ReplyGroup.REPLY : ReplyGroup.REFUSED)
                    .sized(bytes);
            offset++;
        }
        parts.add(part(first, offset, part.toBytes()));
        return parts;
    }

    public static String tooLarge(String what, int length, int mostBytes) {
        return what + " has " + length + " bytes; at most " + mostBytes + " can be sent (see limits.command-bytes)";
    }

    private BundleResult part(int first, int end, Bytes some) {
        return new BundleResult(session, clientKey, kind, firstNumber + first, end - first, null, message, some, null);
    }

    /**
     * The result of one command.
     *
     * @param refused whether {@code bytes} are "CODE message" rather than the state machine's reply
     */
    public record CommandResult(long number, boolean refused, Bytes bytes) {}
}
