package io.concordat.jepsen.nemesis;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.engine.HostSetup;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ConfigRefused;
import io.concordat.jepsen.internal.TestedMachine;
import io.concordat.node.internal.launch.NodeMain;
import io.concordat.services.Services;
import io.concordat.services.counter.CounterMessages;
import io.concordat.services.counter.CounterMessages.CounterCommand;
import io.concordat.simulation.ByzantineBehaviour.ColludingClient;
import io.concordat.simulation.internal.byzantine.ByzantineContext;
import io.concordat.simulation.internal.byzantine.ByzantineHosts;
import io.concordat.simulation.internal.byzantine.ByzantineKind;
import io.concordat.text.internal.Logs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A Byzantine node, for tests of all the others over real sockets and disks. Logs its Byzantine actions: the first,
 * second, fourth, eighth and so on of each kind. Thread-safe.
 */
public final class ByzantineNode implements UnaryOperator<HostSetup> {
    private static final Logger LOG = Logs.of(ByzantineNode.class);
    private static final String COUNTER = "counter";
    private static final int USUAL_FLOOD = 500;

    /** The behaviours by name. */
    public static final List<String> KINDS =
            Arrays.stream(ByzantineKind.values()).map(ByzantineKind::word).toList();

    private final List<ByzantineKind> kinds;
    private final int messagesPerSecond;
    private final Path home;
    private final Map<ByzantineKind, AtomicLong> actions = new EnumMap<>(ByzantineKind.class);
    private final AtomicLong commands = new AtomicLong();

    /** @param messagesPerSecond that a flooding node sends to each of the others */
    public ByzantineNode(List<ByzantineKind> kinds, int messagesPerSecond, Path home) {
        this.kinds = List.copyOf(kinds);
        this.messagesPerSecond = messagesPerSecond;
        this.home = home;
        kinds.forEach(kind -> actions.put(kind, new AtomicLong()));
    }

    /** {@code DIR/node-I KINDS}: a node process that behaves in these ways. */
    public static void main(String[] args) {
        Path home = Path.of(args[0]);
        NodeMain.main(
                home,
                TestedMachine.ofThisProcess(home),
                new ByzantineNode(ByzantineKind.parse(args[1]), USUAL_FLOOD, home));
    }

    @Override
    public HostSetup apply(HostSetup correct) {
        if (!ProtocolTraits.of(correct.protocol().name()).isByzantine()) {
            throw new ConfigRefused(
                    ErrorCode.USAGE,
                    "only PBFT tolerates Byzantine members, not "
                            + correct.protocol().name(),
                    "a cluster of pbft");
        }
        LOG.warn("node {} is Byzantine, as the test demands: {}", correct.self(), kinds);
        return ByzantineHosts.host(correct, kinds, this::acted, new ByzantineContext(messagesPerSecond, accomplice()));
    }

    private void acted(ByzantineKind kind) {
        AtomicLong count = actions.get(kind);
        long now = count == null ? 0 : count.incrementAndGet();
        if (Long.bitCount(now) == 1) {
            LOG.info("{} Byzantine actions of kind {}", now, kind.word());
        }
    }

    /** The client whose identity file init has written beside the node's directory. */
    private @Nullable ColludingClient accomplice() {
        Path file = home.toAbsolutePath().resolveSibling(ClientFile.NAME);
        // A user's machine might execute the accomplice's commands, which no history has.
        if (!Files.exists(file) || TestedMachine.isHostedHere()) {
            return null;
        }
        return new ColludingClient(new Ed25519Signer(ClientFile.read(file).key().seed()), this::command);
    }

    /** Adds to a counter of its own, each time another number. */
    private Bytes command() {
        Bytes add = CounterMessages.encode(
                new CounterCommand.Add(Bytes.utf8("accomplice"), commands.incrementAndGet()), Bytes.EMPTY);
        return new ByteWriter(64).raw(Services.prefix(COUNTER)).raw(add).toBytes();
    }
}
