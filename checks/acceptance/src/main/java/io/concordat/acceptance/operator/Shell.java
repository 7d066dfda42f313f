package io.concordat.acceptance.operator;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs commands of the program in this process, where they cost a tenth of what a new JVM would. */
final class Shell {
    record Result(String line, int exit, String text) {
        /** Throws unless the command has succeeded. */
        String output() {
            if (exit != 0) {
                throw new IllegalStateException(toString());
            }
            return text;
        }

        @Override
        public String toString() {
            String end = text.substring(Math.max(0, text.length() - 4_000)).strip();
            return (line + " exits with " + exit + ": " + end).replaceAll("\\S{1000,}", "TOKEN");
        }
    }

    /** Beside the exit codes 3 and 4, these are the failures that the manual tells an operator to repeat. */
    private static final Pattern PASSING = Pattern.compile("NOT_READY|TRANSFER_FAILED|SNAPSHOT_REFUSED");

    private static final ThreadLocal<@Nullable ByteArrayOutputStream> PRINTED = new InheritableThreadLocal<>();

    private final Findings findings;
    private final Method program;
    private volatile boolean overlapping;

    /** Takes over stdout and stderr. */
    Shell(Findings findings) throws ReflectiveOperationException {
        this.findings = findings;
        // By name, so that the build of this module need not wait for the tests of the program.
        program = Class.forName("io.concordat.cli.Main").getMethod("run", String[].class);
        PrintStream byThread = new PrintStream(
                new OutputStream() {
                    @Override
                    public void write(int value) {
                        write(new byte[] {(byte) value}, 0, 1);
                    }

                    @Override
                    public void write(byte[] bytes, int offset, int length) {
                        ByteArrayOutputStream buffer = PRINTED.get();
                        if (buffer != null) {
                            buffer.write(bytes, offset, length);
                        }
                    }
                },
                true,
                StandardCharsets.UTF_8);
        System.setOut(byThread);
        System.setErr(byThread);
    }

    /** Alone, a command must succeed at once. Beside another procedure, it may have to be repeated. */
    void overlapping(boolean now) {
        overlapping = now;
    }

    boolean isOverlapping() {
        return overlapping;
    }

    /** Spaces separate the arguments. */
    Result attempt(String line) throws ReflectiveOperationException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PRINTED.set(output);
        int exit = (Integer) program.invoke(null, (Object) line.split(" +", -1));
        PRINTED.remove();
        Result result = new Result(line, exit, output.toString(StandardCharsets.UTF_8));
        findings.log("-- " + result);
        return result;
    }

    /** A command that needs no running cluster, and so has no reason to fail. Returns its output. */
    String offline(String line) throws ReflectiveOperationException {
        return attempt(line).output();
    }

    String on(Path cluster, String command) throws Exception {
        return online(command + " --cluster " + cluster + " --timeout 30s");
    }

    String online(String line) throws Exception {
        Patience patience = new Patience();
        while (true) {
            Result result = attempt(line);
            boolean passes = result.exit() == 3
                    || result.exit() == 4
                    || PASSING.matcher(result.text()).find();
            if (result.exit() == 0 || !overlapping || !passes || patience.isOver()) {
                return result.output();
            }
            findings.count("repeated commands");
            Thread.sleep(1_000);
        }
    }
}
