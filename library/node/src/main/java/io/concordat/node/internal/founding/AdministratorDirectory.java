package io.concordat.node.internal.founding;

import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.remote.ClientLines;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** The directory of one of the first administrators, who needs no nonce because it never votes. */
public record AdministratorDirectory(Path path) implements PartyDirectory {
    boolean isPrepared() {
        return Files.exists(identity()) && Files.notExists(path.resolve(NodeFile.KEY_FILE));
    }

    /** Returns the line. */
    public String prepare(String name) throws IOException {
        if (!isPrepared()) {
            PartyFiles.requireOnly(path, Set.of(ClientFile.ADMIN));
            DurableFiles.createDirectories(path);
        }
        return ClientLines.prepareAdministrator(path, name);
    }

    @Override
    public boolean isFounded(FoundingTerms terms) {
        return PartyFiles.hasCluster(path, terms);
    }

    @Override
    public boolean found(FoundingTerms terms) throws IOException {
        new NewHome(path, first(terms)).write();
        return true;
    }

    @Override
    public boolean check(FoundingTerms terms) {
        first(terms);
        return true;
    }

    private ClusterFile first(FoundingTerms terms) {
        if (!terms.administrators()
                .containsKey(ClientFile.read(identity()).key().publicKey())) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_IDENTITY,
                    "the list of administrators' lines does not have the key in " + identity(),
                    "the line that prepare prints for this directory");
        }
        return terms.first();
    }

    private Path identity() {
        return path.resolve(ClientFile.ADMIN);
    }
}
