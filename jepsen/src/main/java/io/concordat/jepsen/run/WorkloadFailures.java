package io.concordat.jepsen.run;

import io.concordat.api.OutcomeException;
import io.concordat.client.ClientException;
import io.concordat.services.lock.LockFailedException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/** Tells a call that a fault has failed, after which a client connects again, from a mistake in the workload. */
final class WorkloadFailures {
    private WorkloadFailures() {}

    /** Whether the workload has merely joined the future of a call that the cluster did not serve. */
    static boolean isUnservedCall(CompletionException thrown) {
        Throwable cause = thrown.getCause();
        return (cause instanceof CompletionException inner && isUnservedCall(inner))
                || cause instanceof ClientException
                || cause instanceof OutcomeException
                || cause instanceof LockFailedException
                || cause instanceof TimeoutException;
    }

    static String describe(Throwable thrown) {
        StringWriter trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace));
        return "the workload threw " + trace.toString().stripTrailing();
    }
}
