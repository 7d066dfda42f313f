package io.concordat.node.internal.forming;

import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.FrameLimits;
import io.concordat.client.ClientException;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.TlsSettings;
import io.concordat.machine.internal.MachineOfType;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.memory.internal.MemorySetting;
import io.concordat.net.GuestTransport;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.node.internal.directory.ChosenSettings;
import io.concordat.node.internal.directory.InitialSettings;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.remote.internal.forming.FormSettings;
import io.concordat.remote.internal.forming.FormingAnswer;
import io.concordat.remote.internal.forming.Peer;
import io.concordat.remote.internal.forming.PeerLookup;
import io.concordat.remote.internal.forming.Question;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs {@link FormingRules} over the network, until an empty directory has become that of a member. */
public final class Forming implements AutoCloseable {
    private static final Logger LOG = Logs.of(Forming.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LISTENING_PAUSE = Duration.ofMillis(500);

    /** How long a founder listens for {@link Reminders} before it forms a cluster. */
    private static final Duration LISTENING_ALONE = Duration.ofSeconds(5);

    /** Shorter, because the other founders have listened too, and all of them would have to be empty by mistake. */
    private static final Duration LISTENING_TOGETHER = Duration.ofSeconds(2);

    private final FormingPlan plan;
    private final ChosenSettings chosen;
    private final ClusterFile draft;
    private final FormingDirectory directory;
    private final @Nullable TlsCertificates certificates;
    private final GuestTransport transport;
    private final FormingRules rules;
    private final Joining joining;
    private final FormingProgress progress;

    private Forming(
            FormingPlan plan,
            ChosenSettings chosen,
            ClusterFile draft,
            FormingDirectory directory,
            MachineCatalog machines) {
        this.plan = plan;
        this.chosen = chosen;
        this.draft = draft;
        this.directory = directory;
        FormingAnswer.Empty own = new FormingAnswer.Empty(
                directory.key().publicKey(), directory.programKey().publicKey(), plan.terms(draft));
        this.rules = new FormingRules(
                plan.founders().stream().map(Peer::name).toList(), plan.self().name(), own, plan.cluster());
        this.progress = new FormingProgress(plan.self().name() + " has no cluster yet");
        this.joining = new Joining(plan, own, machines, progress);
        this.certificates = TlsSettings.of(plan.own(), directory.home()).forMember();
        this.transport = new GuestTransport(plan.secret(), directory.key(), certificates);
    }

    /** Checks the plan, locks the directory and opens the port. Throws {@link ConfigRefused}. */
    static Forming open(Path home, FormingPlan given, SortedMap<String, Supplier<StateMachine>> hosted)
            throws IOException, StartRefused {
        Set<String> groups = new TreeSet<>(MachineOfType.groupsAmong(hosted));
        FormingPlan plan = given.withHeap(groups);
        Stream.of(FormSettings.PEERS, FormSettings.SELF)
                .map(key -> plan.own().getOrDefault(key, ""))
                .filter(list -> list.contains("="))
                .forEach(Peer::requireMeant);
        ClusterFile draft = plan.draft(groups);
        MachineCatalog machines = new MachineCatalog(hosted, true);
        draft.groups()
                .forEach(group ->
                        machines.select(machines.inFirstEpoch(group, draft.settings(), null, false), draft.settings()));
        FormingDirectory directory = FormingDirectory.open(home);
        Forming forming = null;
        try {
            forming = new Forming(plan, new ChosenSettings(given.agreed(), given.own()), draft, directory, machines);
            Peer self = plan.self();
            String host = plan.own().getOrDefault("listen", self.address().host());
            forming.transport.listen(
                    InetSocketAddress.createUnresolved(host, self.address().port()), forming::answer);
            return forming;
        } catch (RuntimeException | Error e) {
            NodeShutdown.closeEach(forming, directory);
            if (e.getCause() instanceof BindException port) {
                // The advice for a stored directory names files that are not there yet.
                String cause = String.valueOf(port.getMessage()).replaceFirst("\\. (Stop|Correct) the .*", "");
                throw new StartRefused(
                        ErrorCode.NOT_READY,
                        cause + ". Free the port, correct the address of " + plan.self() + ", or set listen=0.0.0.0",
                        port);
            }
            throw e;
        }
    }

    private synchronized Bytes answer(Bytes question) throws MalformedException {
        if (Reminder.isIn(question)) {
            rules.remind(Reminder.decode(question));
            return Bytes.EMPTY;
        }
        return rules.answer(Question.decode(question)).encode();
    }

    FormingProgress progress() {
        return progress;
    }

    /** Blocks until the directory is stored, or {@link #progress} is stopped: then it returns false. */
    public boolean run() throws IOException {
        Duration pause = FIRST_PAUSE;
        long listensUntil =
                System.nanoTime() + (plan.founders().size() == 1 ? LISTENING_ALONE : LISTENING_TOGETHER).toNanos();
        while (!progress.isStopped()) {
            FormingRules.Decision decision = round();
            // In this order: a join removes its mark after it has stored the directory.
            boolean joins = JoinAttempt.hasBegunIn(directory.home());
            if (FormingDirectory.isStored(directory.home())) {
                progress.reaches(plan.self().name() + " has joined with a token", "it starts");
                return true;
            } else if (joins) {
                progress.waitsFor("`concordat join` has begun in its directory. If it was interrupted, repeat it");
                progress.pause(LONGEST_PAUSE);
            } else if (decision instanceof FormingRules.Form && listensUntil - System.nanoTime() > 0) {
                synchronized (this) {
                    rules.dropDecision();
                }
                progress.waitsFor("it listens for members of an earlier cluster");
                progress.pause(LISTENING_PAUSE);
            } else if (decision instanceof FormingRules.Form form) {
                form(form.founders());
                return true;
            } else if (decision instanceof FormingRules.Adopt adopt) {
                if (adopt(adopt.cluster())) {
                    return true;
                }
                progress.pause(LONGEST_PAUSE);
            } else if (decision instanceof FormingRules.Wait wait
                    && !wait.reasons().isEmpty()) {
                progress.waitsFor(withAdvice(String.join("; ", wait.reasons())));
                progress.pause(pause);
                pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause.plus(FIRST_PAUSE) : pause;
            }
        }
        return false;
    }

    private String withAdvice(String reasons) {
        if (!reasons.contains(SecretHolder.REVOKED)) {
            return reasons;
        }
        Peer self = plan.self();
        String options = "--name " + self.name() + " --host " + self.address();
        String admission = plan.staysLearner()
                ? "`concordat member add " + options + "`"
                : "`concordat member replace " + self.name() + "` if `concordat member ls` lists that name,"
                        + " and otherwise with `concordat member add --promote " + options + "`";
        return reasons + ". An administrator admits this node with " + admission
                + "; `member add` also needs the rights of"
                + " this node's program, such as --all. Then run `concordat join TOKEN "
                + directory.home() + "` here";
    }

    private FormingRules.Decision round() {
        List<Question> questions;
        synchronized (this) {
            questions = rules.beginRound();
        }
        Map<String, FormingAnswer> answers = new ConcurrentHashMap<>();
        // Each question ends within seconds.
        CompletableFuture<?> all = CompletableFuture.allOf(questions.stream()
                .map(question -> ask(question).thenAccept(answer -> answers.put(question.to(), answer)))
                .toArray(CompletableFuture<?>[]::new));
        if (!progress.await(all)) {
            return new FormingRules.Wait(List.of());
        }
        synchronized (this) {
            return rules.endRound(answers);
        }
    }

    private synchronized CompletableFuture<FormingAnswer> ask(Question question) {
        Peer peer = plan.founders().stream()
                .filter(founder -> founder.name().equals(question.to()))
                .findFirst()
                .or(() -> rules.witness(question.to()))
                .orElseThrow();
        return PeerLookup.ask(transport, peer, question)
                .thenApply(answer -> answer instanceof FormingAnswer.None none
                        ? new FormingAnswer.None(none.reason() + " (" + peer.address() + ")", none.refused())
                        : answer);
    }

    private void form(List<FormingAnswer.Empty> founders) throws IOException {
        // Only now: a node that joins has the limits of its cluster.
        MemoryPlan memory = new MemoryPlan(draft.settings(), MemorySetting.HEAP.in(plan.stored()));
        ConfigRefused.planned(() -> memory.requireQuota(draft.groups().size()));
        ConfigurationChecks.ofFrames(FrameLimits.of(ConfigKeys.limits(draft.settings()), founders.size()), null);
        byte[] id = new byte[16];
        new SecureRandom().nextBytes(id);
        ClusterFile first = plan.first(draft, Bytes.wrap(id), founders);
        store(new FormingAnswer.Formed(first, first.history()), 1);
        LOG.info(
                "{} has formed cluster {} of {}", plan.self().name(), first.id().toHex(), plan.founders());
    }

    private boolean adopt(FormingAnswer.Formed found) throws IOException {
        FormingAnswer.Formed cluster = found;
        if (own(cluster).isEmpty()) {
            try {
                cluster = joining.join(found, directory.home(), certificates);
            } catch (ClientException e) {
                progress.waitsFor("it cannot join cluster " + found.first().id().toHex() + ": " + e.getMessage());
                return false;
            }
        }
        ClusterMember self = own(cluster).orElse(null);
        if (self == null) {
            return false;
        }
        store(cluster, self.node());
        LOG.info(
                "{} is node {} of cluster {}",
                plan.self().name(),
                self.node(),
                cluster.first().id().toHex());
        return true;
    }

    private void store(FormingAnswer.Formed cluster, int node) throws IOException {
        Configuration newest = cluster.history().configuration();
        Settings own =
                newest == null ? plan.stored() : InitialSettings.ofNewMember(HeapDemand.of(newest), plan.stored());
        directory.store(cluster, node, own);
        if (newest == null) {
            chosen.logConsequences(cluster.first(), own);
        }
        progress.reaches(
                plan.self().name() + " is node " + node + " of cluster "
                        + cluster.first().id().toHex(),
                "it starts, and waits for a quorum");
    }

    private Optional<ClusterMember> own(FormingAnswer.Formed cluster) {
        return cluster.history().roster().members().stream()
                .filter(member -> member.key().equals(directory.key().publicKey()))
                .findFirst();
    }

    /** Frees the port and the directory. */
    @Override
    public void close() {
        NodeShutdown.closeEach(transport, directory);
    }
}
