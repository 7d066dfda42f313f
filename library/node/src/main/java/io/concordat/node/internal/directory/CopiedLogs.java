package io.concordat.node.internal.directory;

import io.concordat.batch.GroupContext;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.files.NodeFile;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.RocksDisk;
import java.io.IOException;
import java.nio.file.Path;

/** The logs of a stopped member that wait for the other members only because its directory may be an older copy. */
public final class CopiedLogs {
    private CopiedLogs() {}

    /** Lets them vote at the next start. Reads only {@code data/}, because a group of one may have no other files. */
    public static void accept(Path home) throws IOException {
        DataDirectory directory = DataDirectory.openAsItIs(home.resolve(NodeFile.DATA));
        RocksDisk disk = RocksDisk.open(directory, true);
        try {
            for (int group : disk.groups()) {
                RecordLog.acceptMoved(disk, new GroupContext(directory.cluster(), group, 0), directory.node());
            }
        } finally {
            disk.abandon();
        }
    }
}
