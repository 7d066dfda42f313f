package io.concordat.node.internal.legacy.formats;

import io.concordat.change.internal.parts.Revisions;
import io.concordat.crypto.Signer.Ed25519Signer;
import java.util.ArrayList;
import java.util.List;

/** The first format of the file of a group of one. Its logs begin in epoch 1. */
public final class FirstMemberFile {
    private static final String FORMAT = "concordat-member ";
    private static final int ADMIN_LINE = 5;

    private FirstMemberFile() {}

    /** The epoch in which the logs begin, given the lines of the member's file. */
    public static int genesisEpoch(List<String> lines) {
        return wrote(lines) ? 1 : 0;
    }

    /** The lines of the member's file in the present format. An old file has no key of an administrator. */
    public static List<String> presentLines(List<String> lines) {
        if (!wrote(lines)) {
            return lines;
        }
        List<String> present = new ArrayList<>(lines);
        present.set(0, FORMAT + Revisions.OLDEST);
        present.add(Math.min(ADMIN_LINE, lines.size()), Ed25519Signer.newSeed().toHex());
        return present;
    }

    private static boolean wrote(List<String> lines) {
        return !lines.isEmpty() && lines.get(0).equals(FORMAT + 1);
    }
}
