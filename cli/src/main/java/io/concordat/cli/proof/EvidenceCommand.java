package io.concordat.cli.proof;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.GroupOptions;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.PathArguments;
import io.concordat.client.internal.group.Proofs;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.files.NodeFile;
import io.concordat.files.OutputFile;
import io.concordat.node.internal.json.Json;
import io.concordat.protocol.ProofRules;
import io.concordat.protocol.ProofRules.Evidence;
import io.concordat.protocol.ProofRules.ProofContext;
import io.concordat.remote.internal.EpochProofs;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.storage.OfflineVerify;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Proofs that members are Byzantine. */
@Command(
        name = "evidence",
        description = "List or export evidence that a member is Byzantine: two contradictory statements that it"
                + " has signed. The command asks the running nodes, and reads the directories of stopped"
                + " nodes.",
        footer = {
            "",
            "Examples:",
            "  concordat evidence ls --cluster my",
            "  concordat evidence ls --node my/node-3",
            "  concordat evidence export evidence.json && concordat verify evidence.json --keys my/cluster.toml"
        })
public final class EvidenceCommand {
    @Command(
            name = "ls",
            description =
                    "List the evidence, one case per line: which member signed both statements, in which view, and"
                            + " which node stores them.")
    void ls(@Mixin Source source, @Mixin ClientOptions target, @Mixin Output output) throws IOException {
        output.list(Collected.from(source.node, target).stream()
                .flatMap(group -> group.list().stream())
                .toList());
    }

    @Command(
            name = "export",
            description = "Write all evidence to a file, one case per line. `verify FILE --keys` can check that"
                    + " file on any machine.")
    void export(
            @Parameters(
                            paramLabel = "FILE",
                            converter = PathArguments.Destination.class,
                            description = "The file to write or replace; - for stdout.")
                    Path file,
            @Mixin Source source,
            @Mixin ClientOptions target,
            @Mixin Output output)
            throws IOException {
        List<String> lines;
        try (OutputFile out = output.open(file)) {
            lines = Collected.from(source.node, target).stream()
                    .flatMap(group -> group.export().stream())
                    .toList();
            if (!lines.isEmpty()) {
                out.finish(String.join("\n", lines) + "\n");
            }
        }
        output.result(
                Json.object("exported", lines.size(), "file", file.toString()),
                lines.isEmpty() ? "there is no evidence; nothing written" : lines.size() + " pieces in " + file);
    }

    /** Where evidence is looked for. */
    static final class Source {
        @Option(
                names = "--node",
                paramLabel = "DIR/node-I",
                description = "Read only the directory of this stopped node, or a copy of that directory.")
        private @Nullable Path node;
    }

    /** The evidence of one group that holds, each piece once, with the nodes that keep it. */
    private static final class Collected {
        private final EpochProofs keys;
        private final ClusterFile.GroupEntry group;
        private final Map<Piece, TreeSet<Integer>> keepers = new LinkedHashMap<>();

        private record Piece(Evidence evidence, GroupContext context) {}

        private Collected(EpochProofs keys, ClusterFile.GroupEntry group) {
            this.keys = keys;
            this.group = group;
        }

        /** From a stopped node's directory, or from the whole cluster when {@code home} is null. */
        static List<Collected> from(@Nullable Path home, ClientOptions target) throws IOException {
            List<Collected> all = new ArrayList<>();
            if (home != null) {
                EpochProofs keys = ProofFile.keys(home.resolve(ClusterFile.NAME));
                Configuration newest = keys.history().configuration();
                ClusterFile cluster =
                        newest == null ? keys.first() : keys.first().at(newest);
                for (String group : target.groups(cluster)) {
                    Collected found = new Collected(keys, cluster.group(group));
                    found.read(home);
                    all.add(found);
                }
                return all;
            }
            try (GroupOptions groups = target.eachGroup()) {
                for (ClientOptions one : groups.each()) {
                    all.add(fromCluster(one));
                }
            }
            return all;
        }

        private static Collected fromCluster(ClientOptions group) throws IOException {
            try (ClusterConnection connection = group.connect()) {
                Collected found = new Collected(
                        ProofFile.keys(connection.cluster(), connection.client().history()),
                        connection.present().group(group.group()));
                found.ask(connection, group);
                return found;
            }
        }

        /** Asks all nodes, and reads the directory of a node that does not answer. */
        private void ask(ClusterConnection connection, ClientOptions target) throws IOException {
            Proofs proofs = Proofs.through(connection.client());
            TreeMap<Integer, String> silent = new TreeMap<>();
            List<Integer> members = connection.client().allMembers();
            for (int node : members) {
                try {
                    add(node, ClientOptions.await(proofs.evidence(node, target.timeout()), target.timeout()));
                } catch (CommandFailed e) {
                    Path home = target.directory().resolve("node-" + node);
                    if (Files.exists(home.resolve(NodeFile.DATA))) {
                        read(home);
                    } else {
                        silent.put(node, String.valueOf(e.getMessage()));
                    }
                }
            }
            if (silent.size() == members.size()) {
                throw new CommandFailed(ErrorCode.NO_QUORUM, "no node answers: " + silent, "");
            }
            silent.forEach((node, why) -> Output.say("node " + node + " was not asked: " + why));
        }

        private void read(Path home) throws IOException {
            OfflineVerify.NodeEvidence kept = OfflineVerify.evidence(home.resolve(NodeFile.DATA), group.id());
            add(kept.node(), kept.payloads());
        }

        /** Checks each piece: a Byzantine node may invent evidence. */
        private void add(int node, List<Bytes> payloads) {
            for (Bytes payload : payloads) {
                // A record does not name its epoch, and its signatures hold in one epoch only.
                String error = "this protocol keeps no evidence";
                for (long epoch = keys.history().epoch(); epoch >= 0 && error != null; epoch--) {
                    if (keys.protocol(epoch).proofs().certifies()) {
                        error = add(node, payload, epoch);
                    }
                }
                if (error != null) {
                    Output.say("node " + node + " stores invalid evidence: " + error);
                }
            }
        }

        private @Nullable String add(int node, Bytes payload, long epoch) {
            ProofRules rules = keys.protocol(epoch).proofs();
            ProofContext context = keys.context(group.id(), epoch);
            try {
                Evidence evidence = rules.evidence(payload);
                String error = rules.validate(context, evidence);
                if (error == null) {
                    keepers.computeIfAbsent(new Piece(evidence, context.context()), piece -> new TreeSet<>())
                            .add(node);
                }
                return error;
            } catch (MalformedException e) {
                return String.valueOf(e.getMessage());
            }
        }

        List<Map<String, Object>> list() {
            List<Map<String, Object>> rows = new ArrayList<>();
            keepers.forEach((piece, nodes) -> {
                Evidence evidence = piece.evidence();
                Map<String, Object> row = ProofFile.statement(evidence);
                row.put("one", evidence.one().digest().toHex());
                row.put("other", evidence.other().digest().toHex());
                row.put("keptBy", List.copyOf(nodes));
                row.put("group", group.name());
                row.put("epoch", piece.context().epoch());
                rows.add(row);
            });
            return rows;
        }

        List<String> export() {
            return keepers.keySet().stream()
                    .map(piece -> Json.of(ProofFile.write(piece.evidence(), piece.context(), keys)))
                    .toList();
        }
    }
}
