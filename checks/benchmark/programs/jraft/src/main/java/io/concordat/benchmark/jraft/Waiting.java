package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import java.util.function.Consumer;

/**
 * The caller that waits for a command. It gets the new value, or a text that says what failed. SOFAJRaft itself runs
 * this closure only if the command fails.
 */
record Waiting(Consumer<Object> caller) implements Closure {
    @Override
    public void run(Status failure) {
        caller.accept(failure.toString());
    }
}
