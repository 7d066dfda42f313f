package io.concordat.spring.internal;

import io.concordat.api.Node;
import io.concordat.files.ConfigRefused;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/** Explains a wrong configuration by the starter's properties. It precedes Spring's advice to define a missing bean. */
@Order(0)
final class StartFailureAnalyzer extends AbstractFailureAnalyzer<Exception> {
    @Override
    protected @Nullable FailureAnalysis analyze(Throwable failure, Exception unusedCause) {
        ConfigRefused refused = findCause(failure, ConfigRefused.class);
        if (refused != null) {
            return new FailureAnalysis(
                    "Concordat cannot start: " + refused.asIllegalArgument().getMessage(),
                    "Check the properties concordat.member.* and concordat.client.*, and that a member has a"
                            + " HostedMachine bean for each group. The name of a StateMachine bean is its group."
                            + " Relative paths begin at " + Path.of("").toAbsolutePath(),
                    refused);
        }
        NoSuchBeanDefinitionException missing = findCause(failure, NoSuchBeanDefinitionException.class);
        if (missing == null || missing.getNumberOfBeansFound() > 0) {
            return null;
        }
        String action;
        if (missing.getBeanType() == Node.class) {
            action = "Set concordat.member.directory, or concordat.member.mode=in-memory in a test.";
        } else if (missing.getBeanType() == ConcordatClient.class) {
            action = "Set concordat.client.file, or concordat.member.directory for a member of a cluster. The modes"
                    + " single and in-memory have no client: use Node.group.";
        } else {
            return null;
        }
        return new FailureAnalysis(failure.getMessage(), action + " concordat.enabled must not be false.", missing);
    }
}
