package jobs;

import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;

public final class Client {
    public static void main(String[] args) throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(Path.of(args[0]))) {
            var queue = client.group("jobs", JobQueue.CODEC);
            var reply = switch (args[1]) {
                case "add" -> queue.call(new JobQueue.Add(args[2]));
                case "take" -> queue.call(new JobQueue.Take());
                case "waiting" -> queue.call(new JobQueue.Waiting());
                case "cancel" -> queue.call(new JobQueue.Cancel(Long.parseLong(args[2])));
                case "deadline" ->
                    queue.call(new JobQueue.Deadline(Long.parseLong(args[2]), Integer.parseInt(args[3])));
                default -> throw new IllegalArgumentException("unknown request: " + args[1]);
            };
            System.out.println(reply.get());
        }
    }
}
