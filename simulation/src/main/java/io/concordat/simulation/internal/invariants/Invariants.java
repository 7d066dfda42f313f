package io.concordat.simulation.internal.invariants;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Verifier;
import io.concordat.protocol.PromiseRules;
import io.concordat.simulation.Workload;
import java.util.Set;
import java.util.function.LongSupplier;

/** All invariants of one simulation. They share one list of violations. */
public final class Invariants {
    public final Checks checks;
    public final ReplicationInvariants replication;
    public final ExecutionInvariants execution;
    public final ClientInvariants clients;
    public final LockHolders locks;
    public final MachineInvariants machine;

    /** {@code clientKeys}: the enrolled clients, whose signatures {@code verifier} checks. */
    public Invariants(int nodes, LongSupplier now, PromiseRules promises, Workload.Model model, ClientKeys clientKeys) {
        checks = new Checks(now);
        replication = new ReplicationInvariants(checks, nodes, promises);
        execution = new ExecutionInvariants(checks, now, clientKeys, model);
        clients = new ClientInvariants(checks, model);
        machine = new MachineInvariants(checks, model);
        locks = new LockHolders(checks);
    }

    /** The keys of all enrolled clients, and what checks their signatures. */
    public record ClientKeys(Verifier verifier, Set<Bytes> keys) {
        public ClientKeys {
            keys = Set.copyOf(keys);
        }
    }
}
