package io.concordat.spring.internal;

import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The rule of Actuator's own indicators. Its annotation is in an artifact that an application may lack. */
final class OnEnabledHealth implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata bean) {
        Environment properties = context.getEnvironment();
        String usual = properties.getProperty("management.health.defaults.enabled", "true");
        return !properties
                .getProperty("management.health.concordat.enabled", usual)
                .equalsIgnoreCase("false");
    }
}
