package tenants;

import io.concordat.api.TypedGroup;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;

/** {@code CLIENT-FILE TENANT put PATH VALUE}, or {@code CLIENT-FILE TENANT get PATH NODE}, which that node answers. */
public final class Client {
    private Client() {}

    public static void main(String[] args) throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(Path.of(args[0]))) {
            TypedGroup<Metadata.Request, Object> tenant = client.group(args[1], Metadata.CODEC);
            if (args[2].equals("put")) {
                long revision = tenant.call(new Metadata.Put(args[3], args[4])).get();
                System.out.println("revision " + revision);
            } else {
                var replica = tenant.readingAt(Integer.parseInt(args[4]));
                System.out.println(replica.call(new Metadata.Get(args[3])).get());
            }
        }
    }
}
