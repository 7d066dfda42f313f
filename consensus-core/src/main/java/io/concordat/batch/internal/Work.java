package io.concordat.batch.internal;

import io.concordat.batch.Bundle;
import java.util.List;

/** What requests ask of a group: calls of the state machine, and bytes for the links and disks. */
public record Work(long commands, long bytes) {
    public static final Work NONE = new Work(0, 0);

    /** Bytes of a bundle's length field in a batch. */
    private static final int OVERHEAD = 4;

    /** An ordered query counts as a command. */
    public static Work of(Bundle bundle) {
        return new Work(
                bundle.kind() == Bundle.Kind.QUERY ? 1 : bundle.count(),
                bundle.encoded().length() + (long) OVERHEAD);
    }

    public static Work of(List<Bundle> bundles) {
        Work all = NONE;
        for (Bundle bundle : bundles) {
            all = all.plus(of(bundle));
        }
        return all;
    }

    public Work plus(Work more) {
        return new Work(commands + more.commands, bytes + more.bytes);
    }

    public Work minus(Work part) {
        return new Work(commands - part.commands, bytes - part.bytes);
    }

    public boolean fits(Work limit) {
        return commands <= limit.commands && bytes <= limit.bytes;
    }
}
