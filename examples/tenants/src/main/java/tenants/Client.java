package tenants;

import io.concordat.api.TypedGroup;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;

/** {@code CLIENT-FILE TENANT put PATH VALUE}, or {@code CLIENT-FILE TENANT get PATH NODE}, which that node answers. */
public final class Client {
    private Client() {}

    public static void main(String[] args) throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(Path.of(args[0]))) {
            TypedGroup<Metadata.Request, Metadata.Entry> tenant = client.group(args[1], Metadata.CODEC);
            Metadata.Entry entry = args[2].equals("put")
                    ? tenant.submit(new Metadata.Put(args[3], args[4])).get()
                    : tenant.readingAt(Integer.parseInt(args[4]))
                            .query(new Metadata.Get(args[3]))
                            .get();
            System.out.println(entry);
        }
    }
}
