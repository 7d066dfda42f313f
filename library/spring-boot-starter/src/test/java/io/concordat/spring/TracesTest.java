package io.concordat.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import brave.Tracing;
import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import io.concordat.api.Group;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.TypedGroup;
import io.concordat.bytes.Bytes;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.CallTraces;
import io.concordat.remote.ConcordatClient;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler.FirstMatchingCompositeObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BravePropagator;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The spans that a real tracer, Brave, records for the calls of an application. */
@Timeout(90)
@Tag("slow")
class TracesTest {
    private final List<MutableSpan> spans = new CopyOnWriteArrayList<>();
    private final Tracing tracing = Tracing.newBuilder()
            .addSpanHandler(new SpanHandler() {
                @Override
                public boolean end(TraceContext context, MutableSpan span, Cause cause) {
                    return spans.add(span);
                }
            })
            .build();
    private final ObservationRegistry registry = ObservationRegistry.create();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        tracing.close();
    }

    @Test
    void theCallsOfAMemberAndOfAClientAreSpansInTheCallersTrace() throws Exception {
        BraveTracer tracer =
                new BraveTracer(tracing.tracer(), new BraveCurrentTraceContext(tracing.currentTraceContext()));
        registry.observationConfig()
                .observationHandler(new FirstMatchingCompositeObservationHandler(
                        new PropagatingSenderTracingObservationHandler<>(tracer, new BravePropagator(tracing)),
                        new DefaultTracingObservationHandler(tracer)));
        int port = PortAllocator.freeRun(10);
        new ClusterInit(directory, "raft", 1, List.of("127.0.0.1"), port, Map.of("groups", "sum"), false).write();
        StarterTest.APPLICATION
                .withBean(HostedMachine.class, () -> new HostedMachine("sum", Sum::new))
                .withBean(ObservationRegistry.class, () -> registry)
                .withPropertyValues(
                        "concordat.member.directory=" + directory.resolve("node-1"), "concordat.client.timeout=40s")
                .run(context -> {
                    Node node = context.getBean(Node.class);
                    ConcordatClient client = context.getBean(ConcordatClient.class);
                    Sum.add(node, "sum", 1);
                    assertThat(spans).as("outside a trace").isEmpty();
                    registry.observationConfig().observationPredicate((name, any) -> !name.equals("disabled"));
                    Observation.createNotStarted("disabled", registry).observeChecked(() -> Sum.add(node, "sum", 1));
                    assertThat(spans).as("inside a disabled observation").isEmpty();

                    embedded(node);
                    remote(client);
                    failing(client.group("sum"));
                });
    }

    private void embedded(Node node) {
        TypedGroup<Sum.Add, Long> sum = new TypedGroup<>(node.group("sum"), Sum.CODEC);
        assertThat(children(() -> {
                    sum.submit(new Sum.Add(1)).join();
                    sum.query(new Sum.Add(0)).join();
                    sum.queryStale(new Sum.Add(0), 0).join();
                }))
                .extracting(MutableSpan::name, span -> span.tag("concordat.group"), TracesTest::outcome)
                .containsExactly(
                        tuple("concordat command", "sum", "reply"),
                        tuple("concordat query", "sum", "reply"),
                        tuple("concordat stale-query", "sum", "reply"));
    }

    private void remote(ConcordatClient client) {
        assertThat(children(() -> {
                    client.counters().add("hits", 1).join();
                    client.counters().get("hits").join();
                    client.locks().acquire("door").close();
                }))
                .allMatch(span -> span.tag("concordat.group").equals("main"))
                .extracting(span -> span.tag("concordat.kind"))
                .containsExactly("command", "query", "command", "command");
    }

    private void failing(Group group) {
        assertThat(children(() -> group.query(Bytes.wrap(new byte[32 << 20])).join()))
                .singleElement()
                .satisfies(span -> {
                    assertThat(outcome(span)).isEqualTo("MALFORMED");
                    assertThat(span.error()).hasMessageContaining("too long");
                });
        CompletableFuture<Outcome> sent = new CompletableFuture<>();
        assertThat(children(() -> new CallTraces(registry)
                        .observe("sum", "command", () -> sent)
                        .cancel(false)))
                .extracting(TracesTest::outcome)
                .containsExactly("cancelled");
        assertThat(sent).isCancelled();
    }

    private static String outcome(MutableSpan span) {
        return span.tag("concordat.outcome");
    }

    /** The spans of {@code calls}, each of which has ended before its caller went on. */
    private List<MutableSpan> children(Runnable calls) {
        spans.clear();
        Observation.createNotStarted("request", registry).observe(calls);
        MutableSpan request = spans.get(spans.size() - 1);
        assertThat(request.name()).isEqualTo("request");
        List<MutableSpan> children = List.copyOf(spans.subList(0, spans.size() - 1));
        assertThat(children).allSatisfy(span -> {
            assertThat(span.parentId()).isEqualTo(request.id());
            assertThat(span.kind()).isEqualTo(brave.Span.Kind.CLIENT);
        });
        return children;
    }
}
