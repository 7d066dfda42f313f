package io.concordat.node;

import io.concordat.files.ConfigRefused;
import io.concordat.node.internal.founding.AdministratorDirectory;
import io.concordat.node.internal.founding.FounderDirectory;
import io.concordat.node.internal.founding.FoundingTerms;
import io.concordat.node.internal.founding.PartyDirectory;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Founds a cluster among parties that do not trust each other. No private key leaves its machine, and there is no
 * shared secret. Each party {@linkplain #prepare prepares} its directory and publishes the returned line. With all
 * lines, each calls {@link #check}, compares the {@link #fingerprint} with the others, and calls {@link #found}. The
 * result is an ordinary directory for {@link io.concordat.Concordat#node}.
 *
 * <p>A line does not prove who has written it, so exchange lines and fingerprints over an authentic channel. All
 * parties trust the administrators, who can change the members. Every call may be repeated, also after a crash.
 * Wrong lines, settings and directories are refused with {@link IllegalArgumentException}, and foreign content of
 * {@code data} with an {@link IOException}. Immutable.
 */
public final class Founding {
    private final FoundingTerms terms;

    /** What {@link #found} has done. */
    public enum Result {
        /** The directory now belongs to the cluster. */
        FOUNDED,
        /** The directory belonged to this cluster already. Its {@code node.toml} stays as it is. */
        UNCHANGED,
        /**
         * The directory now belongs to the cluster, but its data did not contain the nonce. The member may have voted
         * before, so without data it starts as after a lost disk, and recovers if the others are a quorum.
         */
        WITHOUT_NONCE
    }

    /**
     * Verifies the lines, and writes nothing.
     *
     * @param protocol such as {@code raft} or {@code pbft}
     * @param founders the line of each founder, in any order
     * @param administrator the line of {@link #prepareAdministrator}
     * @param settings as {@code concordat config docs} lists them, such as {@code groups}. All parties give the same
     *     agreed settings and {@code jvm.heap}. The other keys of {@code node.toml} are each founder's own
     */
    public Founding(String protocol, Collection<String> founders, String administrator, Map<String, String> settings) {
        this(protocol, founders, List.of(administrator), settings);
    }

    /**
     * As above, with the lines of several administrators, in any order. The setting {@code admin.approvals} says how
     * many of them must ask for a change.
     */
    public Founding(
            String protocol,
            Collection<String> founders,
            Collection<String> administrators,
            Map<String, String> settings) {
        this.terms = checked(() -> new FoundingTerms(protocol, founders, administrators, settings));
    }

    /**
     * Stores a founder's keys and a random nonce in a new directory, and returns its public line. Until {@link #found},
     * a further call can correct the name or the address. A running cluster can {@linkplain Invitations#admit admit}
     * the line too.
     *
     * @param member {@code NAME=HOST:PORT}; clients use the next port
     */
    public static String prepare(Path home, String member) throws IOException {
        return checked(() -> new FounderDirectory(home).prepare(member));
    }

    /** Stores an administrator's key as {@code admin.toml} in a new directory, and returns its public line. */
    public static String prepareAdministrator(Path directory) throws IOException {
        return prepareAdministrator(directory, "");
    }

    /** As above, with a name of up to 63 letters, digits and . _ - @. */
    public static String prepareAdministrator(Path directory, String name) throws IOException {
        return checked(() -> new AdministratorDirectory(directory).prepare(name));
    }

    /**
     * The defences against a single party that these terms lack, each with its cure. The wording is for people, and may
     * change. {@link #check} and {@link #found} log them, unless the result is {@link Result#UNCHANGED}: that cluster
     * may have got other settings and members since.
     */
    public List<String> warnings() {
        return terms.warnings();
    }

    /** The names of the administrators, sorted. */
    public List<String> administrators() {
        return terms.administrators().values().stream().sorted().toList();
    }

    /** 64 hexadecimal digits, which are equal only for equal lines and settings. The first 32 are the cluster's id. */
    public String fingerprint() {
        return terms.fingerprint().toHex();
    }

    /** The founders as {@code NAME=HOST:PORT}, sorted by name. Their node numbers follow this order, from 1. */
    public List<String> members() {
        return terms.members();
    }

    /**
     * Returns or throws what {@link #found} would, and writes nothing. Call it before you confirm the fingerprint,
     * because equal fingerprints do not show that your own line is among the lines.
     */
    public Result check(Path directory) throws IOException {
        return checked(() -> {
            PartyDirectory party = PartyDirectory.of(directory);
            return party.isFounded(terms) ? Result.UNCHANGED : result(party.check(terms));
        });
    }

    /** Finishes the prepared directory of a founder or of an administrator. Contacts no other party. */
    public Result found(Path directory) throws IOException {
        return checked(() -> {
            PartyDirectory party = PartyDirectory.of(directory);
            return party.isFounded(terms) ? Result.UNCHANGED : result(party.found(terms));
        });
    }

    private Result result(boolean fresh) {
        terms.logConsequences();
        warnings().forEach(warning -> Logs.of(Founding.class).warn("With these terms of founding: {}", warning));
        return fresh ? Result.FOUNDED : Result.WITHOUT_NONCE;
    }

    private interface Step<T, E extends Exception> {
        T run() throws E;
    }

    /** Programs on the module path cannot name {@link ConfigRefused}. */
    private static <T, E extends Exception> T checked(Step<T, E> step) throws E {
        try {
            return step.run();
        } catch (ConfigRefused e) {
            throw e.asIllegalArgument();
        }
    }
}
