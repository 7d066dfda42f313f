import io.concordat.api.TypedGroup;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Files;
import java.nio.file.Path;

class ProvedIssue {
    static String send(ConcordatClient client, SmallRegistry.Issue issue, Path file) throws Exception {
        var receipts = client.receipts("registry");
        var proved = receipts.call(group -> new TypedGroup<>(group, SmallRegistry.CODEC).call(issue)).get();
        Files.writeString(file, receipts.toJson(proved.receipt()));
        return proved.result();
    }
}
