package io.concordat.node.internal.founding;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.remote.internal.forming.LineKind;
import io.concordat.remote.internal.forming.Peer;
import io.concordat.remote.internal.forming.SignedLine;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The directory of a founder. Its keys may outlive its data, and the same lines always give the same cluster. So only
 * the nonce, which is stored with the data, shows that the keys have never voted there. Both steps can be repeated
 * after a crash. Methods refuse with {@link ConfigRefused}.
 */
public final class FounderDirectory implements PartyDirectory {
    private static final String LINE = "founder.txt";
    private static final Set<String> PREPARED = Set.of(LINE, NodeFile.KEY_FILE, ClientFile.NAME, NodeFile.DATA);

    private final Path home;
    private final Path data;

    public FounderDirectory(Path home) {
        this.home = home;
        this.data = home.resolve(NodeFile.DATA);
    }

    /** Returns the line, once all that it names is durable. */
    public String prepare(String member) throws IOException {
        Peer peer = Founder.parsePeer(member);
        if (has(LINE) && has(ClusterFile.NAME)) {
            Peer founded = published().peer();
            if (!founded.equals(peer)) {
                throw ConfigRefused.usage(
                        home + " has founded a cluster as " + founded,
                        "a new directory, or `concordat member move` for a new address");
            }
            return line();
        }
        // Once the line exists, the directory is ours, and may hold what an interrupted founding or join has left.
        if (!has(LINE) || has(NodeFile.NAME)) {
            PartyFiles.requireOnly(home, PREPARED);
        }
        AutoCloseable lock = DataDirectory.reserve(data);
        try {
            // The others may have founded with the published nonce, so it stays in the line if the data is lost.
            Bytes nonce = has(LINE) ? published().nonce() : DataDirectory.prepare(data);
            if (!has(NodeFile.KEY_FILE)) {
                DurableFiles.replaceSecret(
                        home.resolve(NodeFile.KEY_FILE),
                        Ed25519Key.generate(new SecureRandom()).pem());
            }
            Ed25519Key key = key();
            Ed25519Key program = PartyFiles.clientKey(home.resolve(ClientFile.NAME));
            Founder self = new Founder(peer, Revisions.NEWEST, nonce, program.publicKey(), key.publicKey());
            String line = SignedLine.write(LineKind.FOUNDER, self.fields(), key);
            DurableFiles.replace(home.resolve(LINE), line + "\n");
            return line;
        } finally {
            NodeShutdown.closeEach(lock);
        }
    }

    @Override
    public boolean isFounded(FoundingTerms terms) {
        return PartyFiles.hasCluster(home, terms) && has(NodeFile.NAME);
    }

    @Override
    public boolean found(FoundingTerms terms) throws IOException {
        ClusterFile first = terms.first();
        int node = numberIn(terms);
        AutoCloseable lock = DataDirectory.reserve(data);
        try {
            boolean fresh =
                    DataDirectory.redeem(data, terms.founders().get(node - 1).nonce(), first.id(), node);
            new NewHome(home, first)
                    .nodeFile(new NodeFile(node, terms.own()).write())
                    .write();
            return fresh;
        } finally {
            NodeShutdown.closeEach(lock);
        }
    }

    @Override
    public boolean check(FoundingTerms terms) throws IOException {
        ClusterFile first = terms.first();
        int node = numberIn(terms);
        return DataDirectory.wouldRedeem(data, terms.founders().get(node - 1).nonce(), first.id(), node);
    }

    /** Whether {@link #prepare} has written it. */
    public boolean isPrepared() {
        return has(LINE);
    }

    /** Finishes the directory of a learner that a running cluster has added by its line. */
    public ClusterMember join(ClusterFile first, EpochHistory history, Settings own) throws IOException {
        Bytes key = key().publicKey();
        ClusterMember self = history.roster().members().stream()
                .filter(member -> member.key().equals(key))
                .findFirst()
                .orElseThrow(() -> new ConfigRefused(
                        ErrorCode.WRONG_IDENTITY,
                        "no member has the key of " + home,
                        "`concordat member add --line` with " + home.resolve(LINE) + ", by enough administrators"));
        if (has(NodeFile.NAME)
                && ClusterFile.read(home.resolve(ClusterFile.NAME)).id().equals(first.id())) {
            return self;
        }
        // The cluster does not store the nonce of a later member, so a new nonce could make old keys look unused.
        if (has(NodeFile.NAME)
                || LongStream.rangeClosed(0, history.epoch())
                        .anyMatch(epoch ->
                                history.roster(epoch).voter(self.node()).isPresent())) {
            throw ConfigRefused.usage(
                    "the keys in " + home + " may have voted already; nothing was touched",
                    "a newly prepared directory, and `concordat member replace --line`");
        }
        AutoCloseable lock = DataDirectory.reserve(data);
        try {
            DataDirectory.redeem(data, published().nonce(), first.id(), self.node());
            new NewHome(home, first)
                    .epochs(history)
                    .nodeFile(new NodeFile(self.node(), own).write())
                    .write();
            return self;
        } finally {
            NodeShutdown.closeEach(lock);
        }
    }

    private int numberIn(FoundingTerms terms) throws IOException {
        if (!has(NodeFile.KEY_FILE)) {
            throw ConfigRefused.usage(
                    home + " has no key of a founder or an administrator", "the directory that was given to prepare");
        }
        int node = terms.founders().stream().map(Founder::key).toList().indexOf(key().publicKey()) + 1;
        if (node == 0) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_IDENTITY,
                    "none of the lines has the key of " + home,
                    "the lines of all founders, including " + home.resolve(LINE));
        }
        Peer given = terms.founders().get(node - 1).peer();
        if (has(LINE) && !given.equals(published().peer())) {
            throw ConfigRefused.usage(
                    "the line of " + given + " is outdated: " + home + " was prepared again as "
                            + published().peer(),
                    "the line in " + home.resolve(LINE) + " at all parties, or prepare again as " + given);
        }
        return node;
    }

    private Founder published() throws IOException {
        return Founder.read(line(), home.resolve(LINE).toString());
    }

    private boolean has(String name) {
        return Files.exists(home.resolve(name));
    }

    private String line() throws IOException {
        return SignedLine.read(home.resolve(LINE), LineKind.FOUNDER).text();
    }

    private Ed25519Key key() throws IOException {
        return Ed25519Key.read(home.resolve(NodeFile.KEY_FILE));
    }
}
