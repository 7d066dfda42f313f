package io.concordat.node.internal.founding;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.MemberNames;
import io.concordat.client.ClientException;
import io.concordat.client.MemberAddress;
import io.concordat.error.ErrorCode;
import io.concordat.files.ConfigRefused;
import io.concordat.files.HostAddress;
import io.concordat.node.internal.forming.Vacancy;
import io.concordat.remote.ConcordatAdmin;
import java.util.Optional;

/** A machine that asks to join by its public line. Methods refuse with {@link ClientException}. */
public record Applicant(Founder line) {
    public static Applicant read(String text) {
        try {
            return new Applicant(Founder.read(text, "the new member's text"));
        } catch (ConfigRefused e) {
            throw new ClientException(
                    e.code(), String.valueOf(e.asIllegalArgument().getMessage()));
        }
    }

    /** Empty until it is a member. */
    public Optional<ClusterMember> in(Configuration configuration) {
        return configuration.roster().members().stream()
                .filter(member -> member.key().equals(line.key()))
                .findFirst();
    }

    /**
     * The applicant chooses its name and address. So they make it a successor only if the administrator says so.
     *
     * @param replaced the voter that the administrator wants to replace, or 0
     */
    public Vacancy vacancy(ConcordatAdmin admin, int replaced) {
        int revision = admin.configuration().revision();
        if (line.revision() < revision) {
            throw new ClientException(
                    ErrorCode.WRONG_VERSION,
                    line.name() + " has prepared for engine revision " + line.revision() + ", but the cluster runs "
                            + revision + ". It must prepare again with a newer release");
        }
        if (MemberNames.newest(admin.history(), member -> member.key().equals(line.key()))
                .filter(member -> admin.history().roster().member(member.node()).isEmpty())
                .isPresent()) {
            throw new ClientException(
                    ErrorCode.USAGE,
                    "the line of " + line.peer() + " has the key of a removed member. Prepare a new directory");
        }
        HostAddress at = line.peer().address();
        Vacancy vacancy = Vacancy.find(admin, new MemberAddress(at.host(), at.port(), at.port() + 1), line.name());
        if (vacancy.lost() != replaced) {
            throw new ClientException(
                    ErrorCode.USAGE,
                    "the line of " + line.peer()
                            + (replaced == 0
                                    ? " has the name or the address of node " + vacancy.lost()
                                            + ". To give it that seat, use `concordat member replace " + vacancy.lost()
                                            + " --line FILE`"
                                    : " has neither the name nor the address of a voter " + replaced
                                            + ". Prepare it again with one of them"));
        }
        return vacancy;
    }
}
