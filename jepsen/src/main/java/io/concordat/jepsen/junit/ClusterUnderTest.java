package io.concordat.jepsen.junit;

import io.concordat.jepsen.run.RunResult;
import io.concordat.jepsen.workload.ClusterWorkload;
import java.time.Duration;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.jepsen.run.ClusterUnderTest}
 */
@Deprecated
public final class ClusterUnderTest implements BeforeEachCallback {
    private final io.concordat.jepsen.run.ClusterUnderTest current;

    private ClusterUnderTest(io.concordat.jepsen.run.ClusterUnderTest current) {
        this.current = current;
    }

    public static ClusterUnderTest of(String protocol, int nodes) {
        return new ClusterUnderTest(io.concordat.jepsen.run.ClusterUnderTest.of(protocol, nodes));
    }

    public ClusterUnderTest under(String list) {
        return new ClusterUnderTest(current.under(list));
    }

    public ClusterUnderTest lasting(Duration time) {
        return new ClusterUnderTest(current.lasting(time));
    }

    public ClusterUnderTest with(String key, String value) {
        return new ClusterUnderTest(current.with(key, value));
    }

    public ClusterUnderTest withClassPath(String classPath) {
        return new ClusterUnderTest(current.withClassPath(classPath));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        current.beforeEach(context);
    }

    public RunResult run(ClusterWorkload workload) {
        return current.run(workload);
    }
}
