package io.concordat.acceptance.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

/** The procedures that change the members, their keys, their addresses, or the protocol between them. */
final class Membership {
    private static final int MOST_MEMBERS = 5;

    private final Site site;

    Membership(Site site) {
        this.site = site;
    }

    void grow(boolean votes, int choice) throws Exception {
        if (site.members().size() < MOST_MEMBERS) {
            add(votes, choice);
        }
    }

    Member add(boolean votes, int choice) throws Exception {
        int port = site.freePort();
        boolean promotesItself = votes && choice % 2 == 0;
        Member member = join(
                "member add --all --host 127.0.0.1 --base-port " + port + (promotesItself ? " --promote" : ""), port);
        if (votes && !promotesItself) {
            site.command("member promote " + member);
        }
        if (votes) {
            Patience.await("the promotion of " + member, () -> site.votes(member));
        }
        return member;
    }

    private Member join(String invite, int port) throws Exception {
        String output = site.command(invite + " -o json");
        JsonNode invitation = new ObjectMapper().readTree(output.substring(output.indexOf('{')));
        int id = invitation.required("node").asInt();
        site.shell.online("join " + invitation.required("token").asText() + " "
                + site.directory().resolve("node-" + id) + " --no-start" + site.localSettings);
        Member member = site.register(id, port);
        site.start(member);
        return member;
    }

    void remove(int choice) throws Exception {
        Member leaving = leaving(choice);
        if (site.votes(leaving) && voters() <= (isByzantine() ? 4 : 3)) {
            add(true, choice);
        }
        site.command("member remove " + leaving);
        site.destroy(leaving);
    }

    void replace(int choice) throws Exception {
        Member leaving = leaving(choice);
        if (site.votes(leaving)) {
            site.command("member replace " + leaving + " --with " + add(false, choice));
            site.destroy(leaving);
        }
    }

    /** A lost member is replaced at its address. */
    void succeed(int choice) throws Exception {
        Member lost = leaving(choice);
        if (site.votes(lost)) {
            site.destroy(lost);
            Member successor = join("member replace " + lost, lost.port);
            Patience.await("the promotion of " + successor, () -> site.votes(successor));
        }
    }

    /** If a member is away, no other may leave. */
    private Member leaving(int choice) {
        Member away = site.away();
        return away == null ? site.claim(choice) : away;
    }

    void rotateKey(int choice) throws Exception {
        site.command("member rotate-key " + site.claim(choice));
    }

    void move(int choice) throws Exception {
        Member member = site.claim(choice);
        int port = site.freePort();
        site.command("member move " + member + " --host 127.0.0.1 --base-port " + port);
        member.port = port;
    }

    void switchProtocol(int choice) throws Exception {
        Member away = site.away();
        if (away != null && site.votes(away)) {
            site.bringBack();
        }
        while (voters() < 4) {
            add(true, choice);
        }
        site.command("config set protocol " + (isByzantine() ? "raft" : "pbft"));
    }

    private int voters() {
        return site.configuration().roster().voters().size();
    }

    private boolean isByzantine() {
        return site.configuration().roster().byzantine();
    }
}
