package io.concordat.spring.internal;

import io.concordat.api.Node;
import io.concordat.remote.ConcordatClient;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;

/** Matches if the application has a member or a client, from properties or as its own bean. */
final class OnMemberOrClient extends AnyNestedCondition {
    OnMemberOrClient() {
        super(ConfigurationPhase.REGISTER_BEAN);
    }

    @ConditionalOnBean(Node.class)
    static final class HasMember {}

    @ConditionalOnBean(ConcordatClient.class)
    static final class HasClient {}
}
