package io.concordat.cli.proof;

import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochSettings;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.ResultCommand;
import io.concordat.cli.internal.PathArguments;
import io.concordat.cli.internal.UnusedOptions;
import io.concordat.config.Settings;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.disk.StorageException;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.log.LogAudit;
import io.concordat.engine.internal.log.LogAudit.AuditTerms;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.files.BackupFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.FileErrors;
import io.concordat.files.InputFile;
import io.concordat.files.NodeFile;
import io.concordat.node.Json;
import io.concordat.node.internal.local.LocalCluster;
import io.concordat.node.internal.local.SingleMemberFile;
import io.concordat.node.internal.restore.BackupSnapshots;
import io.concordat.node.internal.restore.ServiceDump;
import io.concordat.remote.Backup;
import io.concordat.remote.Protocols;
import io.concordat.storage.DurableFiles;
import io.concordat.storage.OfflineVerify;
import io.concordat.storage.OfflineVerify.Mismatch;
import io.concordat.storage.OfflineVerify.Verification;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A stopped node's directory, or a file of proofs, checked without changing a byte. */
@Command(
        name = "verify",
        description = "Check a backup, a receipt, exported evidence, or the directory of a stopped node (or a"
                + " copy of it). It checks every byte and, under PBFT, every signature. It needs only public"
                + " keys, and no running node.",
        footer = {
            "",
            "Examples:",
            "  concordat cluster down my && concordat verify my/node-1 -o json",
            "  concordat verify receipt.json --keys my/cluster.toml"
        })
public final class VerifyCommand extends ResultCommand {
    @Parameters(
            paramLabel = "DIR/node-I|FILE",
            converter = PathArguments.Source.class,
            description = "A node's directory, a backup, a file from `etcdctl snapshot save`, or a file of proofs;"
                    + " - for stdin.")
    private Path home = Path.of("");

    @Option(
            names = "--keys",
            paramLabel = "DIR/cluster.toml",
            converter = PathArguments.Source.class,
            description = "The file with the public keys against which a file of proofs is checked. A node's"
                    + " directory has its own copy.")
    private @Nullable Path keys;

    @Mixin
    private UnusedOptions unused = new UnusedOptions();

    @Override
    public Integer call() throws IOException {
        Path known = keys;
        if (Files.notExists(home)) {
            throw CommandFailed.usage(
                    "there is no " + home,
                    "a node's directory that `concordat init` has written, a backup, or a file of proofs");
        }
        if (!Files.isDirectory(home)) {
            try (InputFile file = InputFile.open(home)) {
                file.refuseTerminal();
                ServiceDump dump = ServiceDump.of(file);
                boolean backup = dump != null || BackupFile.isBackup(file);
                unused.noteIf(backup, "for a backup, whose origin is therefore not checked", "--keys");
                if (dump != null) {
                    return dump(dump);
                }
                return backup ? backup(file) : proofs(file);
            }
        }
        FileErrors.requireAccess(home.resolve(NodeFile.DATA));
        LocalCluster alone = known == null ? SingleMemberFile.read(home) : null;
        ClusterFile cluster = alone == null
                ? ClusterFile.read(known == null ? home.resolve(ClusterFile.NAME) : known)
                : alone.file("raft", Settings.NONE);
        List<Integer> groups =
                cluster.groups().stream().map(ClusterFile.GroupEntry::id).toList();
        Configuration first =
                Configuration.first(cluster.roster(), List.of(), List.of(), cluster.settings(), cluster.revision());
        // Only its program has the limits of a group of one.
        AuditTerms terms = new AuditTerms(
                alone == null ? cluster.limits() : EpochRecords.ANY_SIZE,
                alone == null ? cluster.genesis() : cluster.roster().membership(alone.genesisEpoch()),
                Protocols.named(cluster.protocol()).proofs(),
                new Ed25519Verifier(),
                new LogAudit.Epochs(
                        cluster.history(), groups, EpochSettings.of(first), protocol -> Protocols.named(protocol)
                                .proofs()));
        Verification found;
        try {
            found = OfflineVerify.verify(home.resolve(NodeFile.DATA), terms, groups);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.STORAGE_FAILED) {
                throw e;
            }
            throw new CommandFailed(e.code(), String.valueOf(e.getMessage()), "")
                    .next("The data was not checked, and may be sound. Remove this cause, and verify it again.");
        }
        List<Mismatch> all = new ArrayList<>(found.mismatches());
        all.addAll(besideTheLogs(cluster));
        return show(new Verification(found.sealed(), found.groups(), all, found.note()), logs(found, cluster));
    }

    /** Where the log of each group ends, by the group's name. A group that the files do not name has its number. */
    private Map<String, Map<String, Object>> logs(Verification found, ClusterFile first) {
        Configuration newest = EpochsFile.newest(List.of(home.resolve(NodeFile.DATA), home), first)
                .configuration();
        Map<Integer, String> names = new HashMap<>();
        (newest == null ? first : first.at(newest)).groups().forEach(group -> names.put(group.id(), group.name()));
        Map<String, Map<String, Object>> logs = new LinkedHashMap<>();
        for (LogAudit.Report log : found.groups()) {
            Map<String, Object> end =
                    Json.object("epoch", log.epoch(), "lastTerm", log.tail().term());
            end.putAll(extent(log));
            logs.put(names.getOrDefault(log.group(), "#" + Integer.toUnsignedString(log.group())), end);
        }
        return logs;
    }

    private static Map<String, Object> extent(LogAudit.Report log) {
        return Json.object(
                "firstIndex",
                log.firstIndex(),
                "lastIndex",
                log.tail().index(),
                "lastHash",
                log.tail().hash().bytes().toHex());
    }

    /** The files of a cluster that has changed. No seal covers them. */
    private List<Mismatch> besideTheLogs(ClusterFile cluster) throws IOException {
        List<Mismatch> found = new ArrayList<>();
        Path data = home.resolve(NodeFile.DATA);
        if (Files.exists(data.resolve("epoch-0")) && DurableFiles.read(data.resolve("epoch-0")) == null) {
            found.add(new Mismatch("epoch-0", 0, "", "checksum mismatch"));
        }
        for (Path directory : List.of(data, home)) {
            Path file = directory.resolve(EpochsFile.NAME);
            String name = data.relativize(file).toString();
            if (Files.exists(file) && !Files.isReadable(file)) {
                throw new AccessDeniedException(file.toString());
            }
            try {
                byte[] proved =
                        EpochsFile.text(EpochsFile.read(directory, cluster)).getBytes(StandardCharsets.US_ASCII);
                // An operator may have copied the one outside of data with other line ends.
                int offset = directory.equals(data) && Files.exists(file)
                        ? Arrays.mismatch(proved, Files.readAllBytes(file))
                        : -1;
                if (offset >= 0) {
                    found.add(new Mismatch(name, offset, "", "it is not what its certificates prove"));
                }
            } catch (ConfigRefused e) {
                found.add(new Mismatch(name, 0, "", String.valueOf(e.getMessage())));
            }
        }
        return found;
    }

    private int backup(InputFile file) throws IOException {
        Backup whole = new BackupSnapshots(BackupFile.open(file)).verify();
        output.facts(
                "ok",
                Json.object("ok", true, "bytes", whole.bytes(), "epoch", whole.epoch(), "groups", whole.indexes()));
        return 0;
    }

    private int dump(ServiceDump dump) throws IOException {
        Map<String, Object> result =
                Json.object("ok", true, "bytes", dump.input().whole().size(), "service", dump.service());
        dump.verify().ifPresent(misfit -> result.put("toRestore", misfit));
        output.facts("ok", result);
        return 0;
    }

    private int proofs(InputFile file) throws IOException {
        boolean resembles = ProofFile.resemblesProof(file);
        String foreign = home + " is not a backup, a receipt or evidence";
        if (keys == null) {
            throw resembles
                    ? CommandFailed.usage(
                            "verify " + home + ": the public keys to check it against are missing",
                            "--keys DIR/cluster.toml")
                    : CommandFailed.usage(
                            foreign,
                            "a file of `backup`, --receipt or `evidence export`, not compressed;"
                                    + " or a node's directory");
        }
        List<Map<String, Object>> found = ProofFile.check(file, ProofFile.keys(keys));
        for (Map<String, Object> proof : found) {
            Map<String, Object> shown = new LinkedHashMap<>(proof);
            if (!output.json()) {
                shown.replaceAll((key, value) -> key.endsWith("Value") ? Json.of(value) : value);
            }
            output.facts(Boolean.TRUE.equals(proof.get("ok")) ? "ok" : "PROVES NOTHING", shown);
        }
        for (Map<String, Object> proof : found) {
            if (!Boolean.TRUE.equals(proof.get("ok"))) {
                throw new CommandFailed(
                        ErrorCode.VERIFICATION_FAILED,
                        proof.get("field") + ": " + proof.get("message") + (resembles ? "" : "; " + foreign),
                        "what the group's members and the client have signed");
            }
        }
        return 0;
    }

    private int show(Verification found, Map<String, Map<String, Object>> logs) {
        Map<String, Object> result = Json.object("ok", found.ok());
        // Scripts read the first group at the top level. A person would take it for the whole node.
        if (output.json() || logs.size() == 1) {
            found.groups().stream().findFirst().ifPresent(log -> result.putAll(extent(log)));
        }
        if (output.json()) {
            result.put("groups", logs);
        } else {
            logs.forEach((group, log) -> result.put("group " + group, log));
        }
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
                        "the bytes that were written")
                .next(Advice.FETCH_AGAIN);
    }
}
