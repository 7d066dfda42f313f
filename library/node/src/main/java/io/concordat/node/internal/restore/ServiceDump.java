package io.concordat.node.internal.restore;

import io.concordat.api.DumpReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.config.Settings;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.InitialState;
import io.concordat.engine.internal.host.restore.SavedStates;
import io.concordat.error.ErrorCode;
import io.concordat.files.BackupFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.InputFile;
import io.concordat.node.internal.code.FirstConfiguration;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.services.Services;
import io.concordat.services.internal.catalog.ServiceCatalog;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A file that the {@link DumpReader} of a service reads. It becomes the first state of a new cluster. */
public record ServiceDump(InputFile input, String service, DumpReader reader) {
    /** Null for a backup, and for a file that no service knows. */
    public static @Nullable ServiceDump of(InputFile input) throws IOException {
        input.refuseTerminal();
        if (!BackupFile.isBackup(input)) {
            Bytes start = input.first(DumpReader.START_BYTES);
            for (Map.Entry<String, DumpReader> each :
                    ServiceCatalog.onClassPath().dumpReaders().entrySet()) {
                if (each.getValue().recognizes(start)) {
                    return new ServiceDump(input, each.getKey(), each.getValue());
                }
            }
        }
        return null;
    }

    /** The configuration of the cluster which {@code init} would make. */
    public Configuration configuration(ClusterFile planned) throws IOException {
        if (planned.groups().size() > 1 || !planned.groups().get(0).services().contains(service)) {
            throw ConfigRefused.usage(
                    input.name() + " contains data of the service " + service,
                    "services that include it, and no further groups");
        }
        return FirstConfiguration.of(planned, new MachineCatalog(new TreeMap<>(), true), null, false);
    }

    /** Reads the whole file. Throws {@link ConfigRefused}. */
    public SavedStates read(Configuration configuration) throws IOException {
        FrozenGroup state;
        try {
            state = content(configuration.settings()).freeze();
        } catch (OutOfMemoryError e) {
            throw WholeStateJob.DUMP.explained(e);
        } catch (MalformedException e) {
            throw damaged(e.getMessage() + ". Nothing was written");
        } catch (IllegalArgumentException e) {
            throw ConfigRefused.usage(
                    input.name() + " does not fit: " + e.getMessage() + ". Nothing was written", "other settings");
        }
        return new SavedStates() {
            @Override
            public FrozenGroup of(GroupDefinition main) {
                return state;
            }

            /** No service has been opened on it, so what each writes at its first start must be kept. */
            @Override
            public boolean newRules(GroupDefinition main) {
                return true;
            }
        };
    }

    /**
     * Reads the whole file as a restore with the default settings would.
     *
     * @return why a restore needs other settings; empty if the defaults suffice
     * @throws ConfigRefused VERIFICATION_FAILED if the file is damaged
     */
    public Optional<String> verify() throws IOException {
        try {
            InitialState unused = content(Settings.of(Map.of()));
            return Optional.empty();
        } catch (OutOfMemoryError e) {
            throw WholeStateJob.DUMP.explained(e);
        } catch (MalformedException e) {
            throw damaged(String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private InitialState content(Settings agreed) throws IOException, MalformedException {
        InitialState content = new InitialState();
        reader.read(input.whole(), content.ofMachine().scoped(Services.prefix(service)), agreed);
        return content;
    }

    private ConfigRefused damaged(String why) {
        return new ConfigRefused(ErrorCode.VERIFICATION_FAILED, input.name() + " is damaged: " + why, "a whole file");
    }
}
