package jobs;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.concordat.api.TypedChanges;
import io.concordat.remote.ConcordatClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import jobs.JobQueue.Request;

/** Writes one line for each batch of changes. It begins with the batch's index, and may have nothing else. */
public record Journal(Path file) implements TypedChanges.Listener<Request, Object> {
    public static void main(String[] args) throws Exception {
        Journal journal = new Journal(Path.of(args[1]));
        try (ConcordatClient client = ConcordatClient.connect(Path.of(args[0]))) {
            var queue = client.group("jobs", JobQueue.CODEC);
            queue.listen(journal.lastIndex(), journal).ended().get();
        }
    }

    @Override
    public void applied(TypedChanges<Request, Object> batch) {
        StringBuilder text = new StringBuilder();
        batch.changes().forEach(change -> text.append(" " + change.command() + " -> " + change.reply()));
        append(batch.index(), text.toString());
    }

    @Override
    public void changedWithoutCommand(long index) {} // The journal needs only commands, and no timers.

    @Override
    public void gap(long index) {
        append(index, " changes up to here may be missing");
    }

    private long lastIndex() throws IOException {
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
        return lines.isEmpty() ? 0 : Long.parseLong(lines.get(lines.size() - 1).split(" ")[0]);
    }

    private void append(long index, String text) {
        try {
            Files.writeString(file, index + text.replaceAll("\\R", " ") + "\n", CREATE, APPEND);
        } catch (IOException e) {
            e.printStackTrace();
            System.exit(1); // An exception would be a gap, but a restart repeats this batch.
        }
    }
}
