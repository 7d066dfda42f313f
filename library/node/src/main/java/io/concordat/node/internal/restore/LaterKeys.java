package io.concordat.node.internal.restore;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Right;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.KeyEndings;
import io.concordat.change.internal.KeyInheritance;
import io.concordat.change.internal.MemberKeys;
import io.concordat.change.internal.parts.ServiceRights;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Gives a saved configuration the keys, roles and rights that its cluster has had in a later epoch. */
public final class LaterKeys {
    private LaterKeys() {}

    /** The configuration that the file {@code epochs} proves. Throws {@link ConfigRefused}. */
    public static Configuration read(Path epochs, EpochHistory saved) {
        EpochHistory later = EpochsFile.readFile(epochs, saved.upTo(0));
        Configuration newest = later.configuration();
        long epoch = saved.epoch();
        if (newest == null || later.epoch() < epoch) {
            throw ConfigRefused.usage(
                    epochs + " is older than the backup, which is of epoch " + epoch + "; nothing was written",
                    "the newest file " + EpochsFile.NAME + " of any member or administrator, or --keep-key");
        }
        if (epoch > 0
                && !later.into(epoch)
                        .handover()
                        .configuration()
                        .equals(saved.into(epoch).handover().configuration())) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_CLUSTER,
                    epochs + " has another epoch " + epoch + " than the backup; nothing was written",
                    "the file of the cluster from which the backup was taken, and not that of a copy");
        }
        return newest;
    }

    /** The members, groups and other settings stay those of {@code saved}. */
    public static Configuration appliedTo(Configuration saved, Configuration later) {
        List<EnrolledClient> clients = new ArrayList<>(later.clients());
        Set<Bytes> ended = KeyEndings.lost(saved, later);
        later.roster().members().forEach(member -> {
            ended.add(member.key());
            if (saved.roster().member(member.node()).isEmpty()) {
                MemberKeys.of(later, member).ifPresent(ended::add);
            }
        });
        clients.removeIf(client -> ended.contains(client.key()));
        TreeMap<String, String> settings = new TreeMap<>(saved.settings().values());
        for (String key : List.of(Threshold.KEY, KeyInheritance.LIMITER_KEYS)) {
            settings.compute(key, (same, earlier) -> later.settings().values().get(key));
        }
        Configuration result = saved.withSettings(Settings.of(settings)).withClients(clients);
        for (EnrolledClient client : clients) {
            Optional<List<Right>> rights = later.rights(client.key());
            result = rights.isEmpty()
                    ? result.withoutRestriction(client.key())
                    : result.withRights(
                            client.key(),
                            rights.get().stream()
                                    .filter(right -> applies(right, saved, later))
                                    .toList());
        }
        return result.withEndedKeys(later, ended);
    }

    /** A later group of the same name may belong to another tenant. A later service does not exist. */
    private static boolean applies(Right right, Configuration saved, Configuration later) {
        if (right.group().equals(Right.EVERY_GROUP)) {
            return true;
        }
        GroupDefinition group = later.group(right.group())
                .flatMap(each -> saved.group(each.id()))
                .orElse(null);
        return group != null && ServiceRights.mayCover(right.prefix(), group.services());
    }
}
