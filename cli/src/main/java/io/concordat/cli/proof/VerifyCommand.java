package io.concordat.cli.proof;

import io.concordat.cli.CommandFailed;
import io.concordat.cli.ResultCommand;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.internal.log.LogAudit.AuditTerms;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.files.NodeFile;
import io.concordat.node.Json;
import io.concordat.remote.Protocols;
import io.concordat.storage.OfflineVerify;
import io.concordat.storage.OfflineVerify.Mismatch;
import io.concordat.storage.OfflineVerify.Verification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A stopped node's directory, or a file of proofs, checked without changing a byte. */
@Command(
        name = "verify",
        description = "Check a stopped node's directory, or a copy of it, byte by byte and, where members sign what"
                + " they agree on, signature by signature; or check a receipt or exported evidence. Needs no node,"
                + " only keys.",
        footer = {
            "",
            "Examples:",
            "  concordat cluster down my && concordat verify my/node-1 -o json",
            "  concordat verify receipt.json --keys my/cluster.toml"
        })
public final class VerifyCommand extends ResultCommand {
    @Parameters(paramLabel = "DIR/node-I|FILE", description = "A node's directory, or a file of proofs.")
    private Path home = Path.of("");

    @Option(
            names = "--keys",
            paramLabel = "DIR/cluster.toml",
            description = "Whose signatures count, for a file of proofs. A node's directory brings its own copy.")
    private @Nullable Path keys;

    @Override
    public Integer call() throws IOException {
        Path known = keys;
        if (Files.isRegularFile(home)) {
            if (known == null) {
                throw CommandFailed.usage("verify " + home + ": whose signatures count?", "--keys DIR/cluster.toml");
            }
            return proofs(ProofFile.check(home, ProofFile.keys(known)));
        }
        ClusterFile cluster = ClusterFile.read(known == null ? home.resolve(ClusterFile.NAME) : known);
        List<Integer> groups =
                cluster.groups().stream().map(ClusterFile.GroupEntry::id).toList();
        AuditTerms terms = new AuditTerms(
                cluster.limits(),
                cluster.genesis(),
                Protocols.named(cluster.protocol()).proofs(),
                new Ed25519Verifier());
        return show(OfflineVerify.verify(home.resolve(NodeFile.DATA), terms, groups));
    }

    private int proofs(List<Map<String, Object>> found) {
        found.forEach(proof -> output.facts(Boolean.TRUE.equals(proof.get("ok")) ? "ok" : "PROVES NOTHING", proof));
        for (Map<String, Object> proof : found) {
            if (!Boolean.TRUE.equals(proof.get("ok"))) {
                throw new CommandFailed(
                        ErrorCode.VERIFICATION_FAILED,
                        proof.get("field") + ": " + proof.get("message"),
                        "what the group's members and the client have signed");
            }
        }
        return 0;
    }

    private int show(Verification found) {
        Map<String, Object> result = Json.object("ok", found.ok());
        found.groups().stream().findFirst().ifPresent(log -> {
            result.put("firstIndex", log.firstIndex());
            result.put("lastIndex", log.tail().index());
            result.put("lastHash", log.tail().hash().bytes().toHex());
        });
        result.put("sealed", found.sealed());
        if (!found.note().isEmpty()) {
            result.put("uncovered", found.note());
        }
        if (found.ok()) {
            output.facts("ok", result);
            return 0;
        }
        Mismatch first = found.mismatches().get(0);
        result.putAll(Json.object(
                "file", first.file(), "offset", first.offset(), "record", first.record(), "message", first.message()));
        output.facts("DAMAGED", result);
        String record = first.record().isEmpty() ? "" : " record " + first.record();
        throw new CommandFailed(
                ErrorCode.VERIFICATION_FAILED,
                first.file() + " offset " + first.offset() + record + ": " + first.message(),
                "the bytes that were written");
    }
}
