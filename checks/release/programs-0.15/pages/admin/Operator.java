import io.concordat.client.ClientException;
import io.concordat.remote.ConcordatAdmin;
import java.nio.file.Path;

public final class Operator {
    public static void main(String[] args) {
        try (ConcordatAdmin admin = ConcordatAdmin.connect(Path.of("c/admin.toml"))) {
            admin.set("limits.sessions", "200000");
            System.out.println(admin.members().size() + " members"); // prints 3 members
            admin.set("protocol", "pbft");
        } catch (ClientException e) {
            System.out.println(e.getMessage()); // prints USAGE: pbft needs at least 4 voters, and there would be 3
        }
    }
}
