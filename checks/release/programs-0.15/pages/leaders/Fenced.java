import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMap;
import io.concordat.node.TestCluster;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.util.List;
import java.util.concurrent.CompletableFuture;

public final class Fenced extends RecordMachine<Fenced.Request> {
    sealed interface Request {}

    record Work(String task, long fence) implements Request, Command.Returning<String> {}

    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    private StateMap<Long> fences;

    public Fenced() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        fences = new StateMap<>(state, "fences", RecordCodec.of(Long.class));
        on.command(Work.class, (work, context) -> {
            String task = "task " + work.task();
            if (work.fence() < Math.max(fences.getOrDefault(task, 0L), fences.getOrDefault("floor", 0L))) {
                return "fenced";
            }
            fences.put(task, work.fence());
            return "done"; // after the command's own work
        });
    }

    @Override
    public void restored(long floor) {
        fences.put("floor", floor);
    }

    public static void main(String[] args) {
        try (TestCluster cluster = TestCluster.raft(1).hostType("tenant", name -> new Fenced()).start()) {
            cluster.createGroups("tenant", List.of("acme"));
            long cleanup = startTask(cluster);
            long export = startTask(cluster); // greater
            System.out.println(send(cluster, "export", export)); // prints done
            System.out.println(send(cluster, "cleanup", cleanup)); // prints done

            cluster.removeGroups(List.of("acme"));
            cluster.createGroups("tenant", List.of("acme"));
            System.out.println(send(cluster, "export", export)); // prints fenced
            System.out.println(send(cluster, "export", startTask(cluster))); // prints done
        }
    }

    private static long startTask(TestCluster cluster) {
        CompletableFuture<Long> fence = new CompletableFuture<>();
        cluster.node(1).whileLeading("acme", fence::complete);
        return fence.join();
    }

    private static String send(TestCluster cluster, String task, long fence) {
        return cluster.group("acme", CODEC).call(new Work(task, fence)).join();
    }
}
