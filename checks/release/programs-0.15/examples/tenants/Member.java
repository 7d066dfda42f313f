package tenants;

import io.concordat.Concordat;
import io.concordat.api.Node;
import java.nio.file.Path;

/** One process of the service. Voters and the read replica run the same program; the replica just never leads. */
public final class Member {
    private Member() {}

    /** {@code args[0]}: the node's directory. Prints the usage reports, and runs until it is stopped. */
    public static void main(String[] args) throws Exception {
        Node node = Concordat.node(Path.of(args[0]))
                .hostType(Metadata.TYPE, tenant -> new Metadata())
                .onFailure(reason -> System.exit(1))
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        node.whileLeadingEachResumable(Metadata.TYPE, tenant -> new UsageReport(node, tenant, Member::print));
        System.out.println("started " + node.id());
        Thread.currentThread().join();
    }

    private static void print(UsageReport.Line line) {
        System.out.println("usage " + line.at() + " " + line.tenant() + " " + line.fence() + " " + line.writes());
    }
}
