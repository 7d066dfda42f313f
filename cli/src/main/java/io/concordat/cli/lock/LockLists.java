package io.concordat.cli.lock;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.PlainText;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockMessages.LockNeed;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockPage;
import io.concordat.services.lock.LockMessages.LockQuery;
import io.concordat.services.lock.LockMessages.LockView;
import io.concordat.services.lock.LockOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the lock service lists, page after page. */
final class LockLists {
    private final ClientOptions target;

    LockLists(ClientOptions target) {
        this.target = target;
    }

    void all(Output output) {
        List<Map<String, Object>> rows = new ArrayList<>();
        pages(new LockQuery.Listing(Bytes.EMPTY), page -> {
            page.locks().forEach(lock -> rows.add(output.json() ? object(lock) : row(lock)));
            return new LockQuery.Listing(
                    page.locks().get(page.locks().size() - 1).name());
        });
        output.list(rows);
    }

    void one(String name, Output output) {
        Map<String, Object> object = Json.object("name", name, "holders", List.of());
        List<LockView.Waiter> waiters = new ArrayList<>();
        pages(new LockQuery.Info(Bytes.utf8(name), 0), page -> {
            page.locks().forEach(lock -> {
                object.clear();
                object.putAll(object(lock));
                waiters.addAll(lock.waiters());
            });
            return new LockQuery.Info(Bytes.utf8(name), next(waiters));
        });
        object.put("waiters", waiters.stream().map(LockLists::waiter).toList());
        StringBuilder text = new StringBuilder(PlainText.line(name) + " (" + object.getOrDefault("mode", "free") + ")");
        facts(object, "holders", "\n  held by ", text);
        facts(object, "waiters", "\n  waiting ", text);
        output.result(object, text.toString());
    }

    List<LockView.Waiter> waiting() {
        List<LockView.Waiter> waiters = new ArrayList<>();
        pages(new LockQuery.Waiting(0), page -> {
            waiters.addAll(page.waiters());
            return new LockQuery.Waiting(next(waiters));
        });
        return waiters;
    }

    /** Asks page after page; {@code next} takes each that is not empty, and returns the query that follows it. */
    private void pages(LockQuery first, Function<LockPage, LockQuery> next) {
        Duration timeout = target.timeout();
        try (ClusterConnection connection = target.connect();
                LockClient locks = new LockClient(connection.client(), LockOptions.DEFAULTS.withTimeout(timeout))) {
            LockQuery query = first;
            LockPage page = ClientOptions.await(locks.ask(query), timeout);
            while (!page.locks().isEmpty() || !page.waiters().isEmpty()) {
                LockQuery following = next.apply(page);
                if (!page.more() || following.equals(query)) {
                    return;
                }
                query = following;
                page = ClientOptions.await(locks.ask(query), timeout);
            }
        }
    }

    /** The ticket from which on the next page lists waiters. */
    private static long next(List<LockView.Waiter> waiters) {
        return waiters.isEmpty() ? 0 : waiters.get(waiters.size() - 1).ticket() + 1;
    }

    private static void facts(Map<String, Object> lock, String key, String title, StringBuilder text) {
        for (Object each : (List<?>) Objects.requireNonNull(lock.get(key))) {
            text.append(title)
                    .append(((Map<?, ?>) each)
                            .entrySet().stream()
                                    .map(fact -> PlainText.line(fact.getKey() + " " + fact.getValue()))
                                    .collect(Collectors.joining("  ")));
        }
    }

    private static Map<String, Object> object(LockView lock) {
        Map<String, Object> out = Json.object("name", lock.name().toUtf8(), "mode", mode(lock));
        if (lock.of() != 0) {
            out.put("of", lock.of());
        }
        out.put("held", lock.held());
        out.put("waiting", lock.waiting());
        out.put("holders", lock.holders().stream().map(LockLists::holder).toList());
        return out;
    }

    private static Map<String, Object> row(LockView lock) {
        LockView.Holder first = lock.holders().isEmpty() ? null : lock.holders().get(0);
        Map<String, Object> out = Json.object("name", lock.name().toUtf8(), "mode", mode(lock));
        out.put("held", lock.held());
        out.put("waiting", lock.waiting());
        out.put("fence", first == null ? "" : first.fence());
        out.put("holder", first == null ? "" : first.owner().toString());
        out.put("remaining", first == null ? "" : millis(first.remaining()) + "ms");
        return out;
    }

    private static String mode(LockView lock) {
        if (lock.of() != 0) {
            return "semaphore";
        }
        boolean exclusive = lock.holders().stream().anyMatch(h -> h.permits() == LockNeed.ALL);
        return exclusive ? "exclusive" : "shared";
    }

    private static Map<String, Object> holder(LockView.Holder holder) {
        Map<String, Object> out = LockCalls.object(holder.owner());
        out.put("fence", holder.fence());
        out.put("holds", holder.holds());
        if (holder.permits() != LockNeed.ALL) {
            out.put("permits", holder.permits());
        }
        out.put("ttlMillis", millis(holder.timeToLive()));
        out.put("remainingMillis", millis(holder.remaining()));
        out.put("heldMillis", millis(holder.heldFor()));
        return out;
    }

    private static Map<String, Object> waiter(LockView.Waiter waiter) {
        Map<String, Object> out = LockCalls.object(waiter.owner());
        out.put("ticket", waiter.ticket());
        out.put("mode", waiter.permits() == LockNeed.ALL ? "exclusive" : waiter.permits() + " permits");
        out.put("waitedMillis", millis(waiter.waited()));
        return out;
    }

    private static long millis(long nanos) {
        return nanos / 1_000_000;
    }

    /** The wait-for graph. */
    @Command(name = "graph", description = "Show which owner waits for which other owner, and for which lock.")
    static final class LockGraph implements Callable<Integer> {
        /** How the graph is written. */
        enum Form {
            text,
            json,
            mermaid
        }

        @Option(
                names = {"-o", "--output"},
                paramLabel = "text|json|mermaid",
                description = "The format of the graph: ${COMPLETION-CANDIDATES} (default text).")
        private Form form = Form.text;

        @Mixin
        private ClientOptions target = new ClientOptions();

        @Override
        public Integer call() {
            List<LockView.Waiter> waiters = new LockLists(target).waiting();
            Output.out()
                    .println(
                            switch (form) {
                                case json ->
                                    PlainText.line(Json.of(Map.of(
                                            "edges",
                                            waiters.stream()
                                                    .map(LockGraph::edge)
                                                    .toList())));
                                case mermaid -> mermaid(waiters);
                                case text ->
                                    waiters.isEmpty()
                                            ? "no owner waits"
                                            : waiters.stream()
                                                    .map(LockGraph::line)
                                                    .map(PlainText::line)
                                                    .collect(Collectors.joining("\n"));
                            });
            Output.out().flush();
            return 0;
        }

        private static Map<String, Object> edge(LockView.Waiter waiter) {
            Map<String, Object> edge = Json.object(
                    "waiter",
                    LockCalls.object(waiter.owner()),
                    "lock",
                    waiter.lock().toUtf8());
            edge.put("ticket", waiter.ticket());
            edge.put("waitedMillis", millis(waiter.waited()));
            edge.put(
                    "holders", waiter.inTheWay().stream().map(LockCalls::object).toList());
            return edge;
        }

        private static String line(LockView.Waiter waiter) {
            return waiter.owner() + " waits for " + waiter.lock().toUtf8() + ", held by "
                    + waiter.inTheWay().stream().map(LockOwner::toString).collect(Collectors.joining(", "));
        }

        private static String mermaid(List<LockView.Waiter> waiters) {
            StringBuilder out = new StringBuilder("graph LR");
            Map<String, String> nodes = new LinkedHashMap<>();
            for (LockView.Waiter waiter : waiters) {
                for (LockOwner holder : waiter.inTheWay()) {
                    out.append("\n  ").append(node(nodes, waiter.owner())).append(" -- \"");
                    out.append(PlainText.mermaid(waiter.lock().toUtf8()))
                            .append("\" --> ")
                            .append(node(nodes, holder));
                }
            }
            return out.toString();
        }

        /** Each owner has its label where it first appears. */
        private static String node(Map<String, String> nodes, LockOwner owner) {
            String text = owner.toString();
            String fresh = "n" + nodes.size();
            String known = nodes.putIfAbsent(text, fresh);
            return known != null ? known : fresh + "[\"" + PlainText.mermaid(text) + "\"]";
        }
    }
}
