package io.concordat.acceptance.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs tests until the first one fails. The arguments are a file and names of the form "Class#method". The file always
 * names the current test, so that the caller can also tell which test hung or ended the JVM.
 */
final class TestProcess {
    private TestProcess() {}

    public static void main(String[] arguments) throws IOException {
        for (String test : List.of(arguments).subList(1, arguments.length)) {
            Files.writeString(Path.of(arguments[0]), test);
            String[] typeAndMethod = test.split("#", 2);
            TestExecutionSummary summary = run(typeAndMethod[0], typeAndMethod[1]);
            summary.getFailures().forEach(failure -> failure.getException().printStackTrace());
            if (summary.getTotalFailureCount() > 0 || summary.getTestsSucceededCount() == 0) {
                System.err.println(test + " failed or did not run");
                System.exit(1);
            }
        }
        System.exit(0);
    }

    private static TestExecutionSummary run(String type, String method) {
        // A method selector would need the parameter types, and would miss the tests of nested classes.
        PostDiscoveryFilter byName =
                test -> FilterResult.includedIf(test.getSource().orElse(null) instanceof MethodSource source
                        && source.getMethodName().equals(method));
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(type))
                                .filters(byName)
                                .build(),
                        listener);
        return listener.getSummary();
    }
}
