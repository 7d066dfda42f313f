import io.concordat.api.KeyedState;
import io.concordat.node.TestCluster;
import java.nio.file.Path;
import java.util.List;

public class TasksV2 extends Tasks {
    @Override
    public String version() {
        return "2";
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        super.open(state, on);
        on.voidCommand(Clear.class, (clear, context) ->
                waiting.forEach(PLACES.prefix(clear.priority()), (place, task) -> waiting.remove(place)));
    }

    public static void main(String[] args) throws Exception {
        try (TestCluster cluster = TestCluster.raft(1).host("tasks", Tasks::new).start()) {
            var tasks = cluster.group("tasks", CODEC);
            tasks.call(new Add("sweep", 2)).get();
            tasks.call(new Add("put out the fire", 10)).get();
            System.out.println("first: " + tasks.call(new Next()).get()); // prints first: Optional[put out the fire]

            cluster.deploy("tasks", List.of(Tasks::new, TasksV2::new));
            cluster.upgrade();
            tasks.call(new Clear(10)).get();
            System.out.println("then: " + tasks.call(new Next()).get()); // prints then: Optional[sweep]
            cluster.assertCompatibleRecords("tasks", Path.of("tasks-formats.txt"));
        }
    }
}
