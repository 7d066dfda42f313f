package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.LogEntry;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.transport.Frame;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Counts how often a command changes threads on its way from the client's frame to its reply, over leader and follower:
 * leader's log, signed entries out, follower's log, signed acknowledgement back, execution. Each costs a wake-up.
 */
class HandOffTest {
    @Test
    void anIdlePathChangesThreadsFiveTimes() {
        StepStage runtime = new StepStage();
        ContractNode leader = new ContractNode(runtime);
        leader.lead(leader.main());
        LogEntry entry =
                ContractNode.entry(ContractNode.genesis(leader.main()), 1, ContractNode.open(ContractNode.CLIENT));
        ContractNode follower = new ContractNode(runtime);
        replicate(leader.main(), follower.main(), entry);
        // The wire: a frame is signed on the I/O thread that writes it, and the other side's one starts from there.
        leader.transport.onSend(
                frame -> follower.deliver(follower.main(), follower.sealed(follower.main(), note("append"))));
        follower.transport.onSend(frame -> leader.deliver(leader.main(), leader.sealed(leader.main(), note("ack"))));
        AtomicInteger replyDepth = new AtomicInteger();
        FakeClient client = new FakeClient(ContractNode.CLIENT) {
            @Override
            public void send(Frame frame) {
                if (frame.kind() == Frame.Kind.REPLIES) {
                    // The reply is written by the client's I/O thread.
                    replyDepth.set(runtime.depth() + 1);
                }
                super.send(frame);
            }
        };
        leader.submit(client, ContractNode.open(ContractNode.CLIENT));
        assertThat(client.replies()).containsExactly("0+0");
        assertThat(replyDepth).hasValue(5);
        runtime.close();
    }

    /** The leader's entry is committed by the follower's acknowledgement, the longest way there is. */
    private static void replicate(ScriptedProtocol leader, ScriptedProtocol follower, LogEntry entry) {
        leader.behave((event, out) -> {
            if (event instanceof Event.Proposed proposed) {
                out.add(ContractNode.sendSigned("append", 0));
                out.add(ContractNode.write(1, entry));
                out.add(new Effect.Accepted(proposed.proposalId(), 2, 1));
            } else if (event instanceof Event.Received received
                    && ((ScriptedProtocol.Note) received.message()).text().equals("ack")) {
                out.add(ContractNode.apply(ContractNode.genesis(leader), entry));
            }
        });
        follower.behave((event, out) -> {
            if (event instanceof Event.Received) {
                out.add(ContractNode.write(1, entry));
                out.add(ContractNode.sendSigned("ack", 1));
            }
        });
    }

    private static ScriptedProtocol.Note note(String text) {
        return ScriptedProtocol.Note.signed(text);
    }
}
