package io.concordat.benchmark.ledger;

import io.concordat.api.Node;
import io.concordat.benchmark.load.GroupsLoad;

/** A program whose member of Concordat hosts many groups. It takes the arguments of {@link ConcordatLedger}. */
public final class ConcordatGroups implements GroupsLoad.Member {
    private final ConcordatLedger ledger;

    private ConcordatGroups(ConcordatLedger ledger) {
        this.ledger = ledger;
    }

    public static void main(String[] arguments) {
        GroupsLoad.serve(() -> {
            Node node = ConcordatLedger.start(arguments, GroupsLoad.GROUPS, Ledger::new);
            return GroupsLoad.GROUPS.stream()
                    .map(group -> new ConcordatGroups(new ConcordatLedger(node, group)))
                    .toList();
        });
    }

    @Override
    public void send(int slot, Reply reply) {
        var unused = ledger.add(GroupsLoad.ACCOUNT, 1).whenComplete((balance, failure) -> {
            if (failure == null) {
                reply.succeeded();
            } else {
                reply.failed(failure);
            }
        });
    }

    @Override
    public boolean leads() {
        return ledger.leads();
    }
}
