package io.concordat.node.internal.founding;

import java.io.IOException;
import java.nio.file.Path;

/** The prepared directory of one party of a founding. */
public sealed interface PartyDirectory permits AdministratorDirectory, FounderDirectory {
    static PartyDirectory of(Path directory) {
        AdministratorDirectory administrator = new AdministratorDirectory(directory);
        return administrator.isPrepared() ? administrator : new FounderDirectory(directory);
    }

    /** Whether it is a finished directory of this cluster. Takes no lock, because its node may run. */
    boolean isFounded(FoundingTerms terms);

    /** Returns false if the party may have voted before, and so must not begin fresh. */
    boolean found(FoundingTerms terms) throws IOException;

    /** Returns or throws what {@link #found} would, and writes nothing. */
    boolean check(FoundingTerms terms) throws IOException;
}
