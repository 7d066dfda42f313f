package io.concordat.cli.change;

import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.node.JoinTerms;
import io.concordat.remote.ConcordatAdmin;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Single rights for a client, or all of them. */
final class ClientRightOptions {
    private static final String EXPECTED = "--read PREFIX or --write PREFIX, or else --all";

    @Mixin
    private RightOptions single = new RightOptions();

    @Option(names = "--all", description = "Let the key read and write everything.")
    private boolean all;

    boolean restricts() {
        if (all && single.given()) {
            throw CommandFailed.usage("--all cannot be combined with single rights", EXPECTED);
        }
        return single.given();
    }

    void requireNamed() {
        if (!restricts() && !all) {
            throw CommandFailed.usage("no right is named", EXPECTED);
        }
    }

    Configuration enrol(ConcordatAdmin admin, EnrolledClient client) {
        if (restricts()) {
            return admin.addClient(client, single.in(admin));
        }
        return all ? admin.addUnrestrictedClient(client) : admin.addClient(client);
    }

    Configuration grant(ConcordatAdmin admin, String client) {
        return all ? admin.liftRestriction(client) : admin.grant(client, single.in(admin));
    }

    JoinTerms addedTo(JoinTerms terms, ConcordatAdmin admin) {
        if (restricts()) {
            return terms.restrictedTo(single.in(admin));
        }
        return all ? terms.unrestricted() : terms;
    }
}
