package io.concordat.engine.internal.execution;

import io.concordat.api.StateMachine.Frozen;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** A machine's frozen view of its own structure. Whatever fails in it becomes an {@link IOException}. */
record GuardedView(Frozen view, MachineCalls calls, long index) implements Frozen {
    @Override
    public void writeTo(OutputStream out) throws IOException {
        Target target = new Target(out, calls);
        OutputStream buffered = new BufferedOutputStream(target);
        try {
            calls.reading("Frozen.writeTo", () -> {
                view.writeTo(buffered);
                return true;
            });
        } catch (MachineFailure e) {
            target.flush();
            calls.report(e, index, "This state gets no hash or snapshot.");
            throw new IOException(e.getMessage(), e);
        }
        buffered.flush();
    }

    /** Keeps a failure of the disk, which the view may swallow: its snapshot would lack bytes. */
    private static final class Target extends OutputStream {
        private final OutputStream out;
        private final MachineCalls calls;
        private @Nullable IOException failure;

        Target(OutputStream out, MachineCalls calls) {
            this.out = out;
            this.calls = calls;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] from, int offset, int length) throws IOException {
            calls.progressed();
            try {
                out.write(from, offset, length);
            } catch (IOException e) {
                failure = e;
                throw e;
            }
        }

        @Override
        public void flush() throws IOException {
            if (failure != null) {
                throw failure;
            }
        }
    }
}
