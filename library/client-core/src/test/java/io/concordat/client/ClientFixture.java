package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A client of three fake nodes in virtual time. */
final class ClientFixture {
    static final Duration LONG = Duration.ofSeconds(5);
    static final Duration A_MOMENT = Duration.ofMillis(1);
    static final Duration TTL = Duration.ofSeconds(30);

    final VirtualRuntime runtime;
    final FakeNodes nodes;
    final ClientCore client;
    final List<String> received = new ArrayList<>();

    ClientFixture() {
        this(7, Limits.DEFAULTS);
    }

    ClientFixture(long seed, Limits limits) {
        this(seed, limits, List.of(1, 2, 3), ReplyRule.LEADER);
    }

    ClientFixture(long seed, Limits limits, List<Integer> members, ReplyRule replies) {
        runtime = new VirtualRuntime(seed);
        nodes = new FakeNodes(runtime);
        client = new ClientCore(new ClientSetup(
                Bytes.wrap(new byte[16]),
                0,
                members,
                Bytes.wrap(new byte[32]),
                null,
                nodes,
                runtime,
                runtime.newLoop("callbacks"),
                limits,
                ClientSetup.Timeouts.DEFAULTS,
                replies));
    }

    ClientSession openSession() {
        CompletableFuture<ClientSession> opened = client.openSession(TTL, LONG, new SessionListener() {
            @Override
            public void event(long number, Bytes event) {
                received.add(number + " " + event.toUtf8());
            }

            @Override
            public void lost(String code) {
                received.add("lost " + code);
            }
        });
        settle();
        assertThat(opened).isCompleted();
        return opened.join();
    }

    static CompletableFuture<Outcome> submit(ClientSession session, String command) {
        return session.submit(Bytes.utf8(command), LONG);
    }

    /** Runs everything that is due now. */
    void settle() {
        runtime.run(A_MOMENT);
    }

    static Outcome reply(String text) {
        return new Outcome.Reply(Bytes.utf8(text));
    }

    static void assertRefused(CompletableFuture<Outcome> outcome, String code) {
        assertThat(outcome)
                .isCompletedWithValueMatching(
                        o -> o instanceof Outcome.Refused refused
                                && refused.code().equals(code),
                        "refused with " + code);
    }

    static void assertUnknown(CompletableFuture<Outcome> outcome) {
        assertThat(outcome).isCompletedWithValueMatching(o -> o instanceof Outcome.Unknown, "unknown");
    }
}
