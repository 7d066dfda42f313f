package io.concordat.jepsen.check;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.HistoryWriter;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.CollectionModels.QueueOrStack;
import io.concordat.jepsen.model.internal.LockModels.Mutex;
import io.concordat.jepsen.model.internal.RegisterModels.MultiRegister;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Jepsen's own checker. It is called through Clojure by reflection, in a class loader of its own,
 * so that nothing here depends on it. Its linear and WGL searches compete. Not thread-safe.
 */
public final class Knossos implements AutoCloseable {
    /** What it needs, as a message for users. */
    public static final String WANTED =
            "a class path with knossos:knossos:0.3.15 and its dependencies in --knossos-classpath or CONCORDAT_KNOSSOS";

    private static final String ENGINE = "knossos";

    private final URLClassLoader loader;
    private final Object loadString;
    private final Object program;

    /** Knossos or Clojure is not on the class path. */
    public static final class KnossosMissingException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public KnossosMissingException(String message) {
            super(message);
        }
    }

    /** Knossos has no such model, or no such answer in it. */
    public static final class NotExpressibleException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public NotExpressibleException(String message) {
            super(message);
        }
    }

    /** @throws KnossosMissingException when it cannot be loaded from there */
    public Knossos(String classPath) {
        URL[] urls = Arrays.stream(classPath.split(File.pathSeparator))
                .filter(entry -> !entry.isEmpty())
                .flatMap(Knossos::expanded)
                .map(Knossos::url)
                .toArray(URL[]::new);
        loader = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader());
        try {
            Method var = loader.loadClass("clojure.java.api.Clojure").getMethod("var", Object.class, Object.class);
            loadString = inLoader(() -> var.invoke(null, "clojure.core", "load-string"));
        } catch (ClassNotFoundException e) {
            throw new KnossosMissingException("there is no Clojure on the class path " + classPath);
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new KnossosMissingException("Clojure cannot be loaded: " + innermost(e));
        }
        program = Objects.requireNonNull(call(loadString, bridge()));
    }

    private static String bridge() {
        try (InputStream in = Objects.requireNonNull(Knossos.class.getResourceAsStream("bridge.clj"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As for the java command, "lib/*" means all jars in lib. */
    private static Stream<String> expanded(String entry) {
        File file = new File(entry).getAbsoluteFile();
        File directory = file.getParentFile();
        File[] all = file.getName().equals("*") && directory != null ? directory.listFiles() : null;
        return all == null
                ? Stream.of(entry)
                : Arrays.stream(all)
                        .map(File::getPath)
                        .filter(name -> name.endsWith(".jar") || name.endsWith(".JAR"))
                        .sorted();
    }

    /** Clojure wraps the exception that names a missing library several times. */
    private static Throwable innermost(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return cause == null ? thrown : innermost(cause);
    }

    private static URL url(String entry) {
        try {
            return new File(entry).toURI().toURL();
        } catch (MalformedURLException e) {
            throw new KnossosMissingException("no class path entry: " + entry);
        }
    }

    private @Nullable Object call(Object function, Object... arguments) {
        Class<?>[] types = new Class<?>[arguments.length];
        Arrays.fill(types, Object.class);
        try {
            Method invoke = loader.loadClass("clojure.lang.IFn").getMethod("invoke", types);
            return inLoader(() -> invoke.invoke(function, arguments));
        } catch (InvocationTargetException e) {
            throw new KnossosMissingException("Knossos failed: " + innermost(e));
        } catch (ReflectiveOperationException e) {
            throw new KnossosMissingException("cannot call Knossos: " + e);
        }
    }

    private interface ReflectiveCall<T> {
        T run() throws ReflectiveOperationException;
    }

    /** Clojure finds its namespaces through the loader of the calling thread. */
    private <T> T inLoader(ReflectiveCall<T> work) throws ReflectiveOperationException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return work.run();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /**
     * Blocks until a verdict or the limit. To Knossos a history is one object, so the objects of this one are checked
     * one after the other.
     */
    public <S> Validity judge(Model<S> model, History history, long limitMillis) {
        return analyze(model, history, limitMillis).validity();
    }

    /** As {@link #judge}, with the object and the reason when the verdict is invalid or unknown. */
    public <S> Judgement analyze(Model<S> model, History history, long limitMillis) {
        requireModel(model);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis);
        Judgement.Part<S> undecided = null;
        for (Problem<S> object : Problem.split(model, history)) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            Verdict verdict = left <= 0 ? new Verdict.Unknown("time", 0, ENGINE) : objection(object, left);
            if (verdict instanceof Verdict.Invalid) {
                return new Judgement(Validity.INVALID, new Judgement.Part<>(object, verdict), List.of(ENGINE));
            }
            if (verdict != null && undecided == null) {
                undecided = new Judgement.Part<>(object, verdict);
            }
        }
        return new Judgement(undecided == null ? Validity.VALID : Validity.UNKNOWN, undecided, List.of(ENGINE));
    }

    /** @throws NotExpressibleException when Knossos has no such model; this needs no class path */
    public static void requireModel(Model<?> model) {
        model(model, List.of());
    }

    /** Null for a valid object. */
    private @Nullable Verdict objection(Problem<?> object, long millis) {
        List<Operation> operations = object.operations();
        if (operations.isEmpty()) {
            return null;
        }
        Model<?> model = object.model();
        Map<?, ?> answer = (Map<?, ?>) Objects.requireNonNull(
                call(program, model(model, operations), events(model, History.of(operations)), millis));
        String reason = String.valueOf(answer.get("reason"));
        if (!(answer.get("valid") instanceof Boolean valid)) {
            return new Verdict.Unknown(reason, 0, ENGINE);
        }
        if (valid) {
            return null;
        }
        if (model instanceof QueueOrStack
                && operations.stream().anyMatch(o -> o.argument() == null && o.result() == null)) {
            return new Verdict.Unknown("Knossos cannot place a dequeue whose result is unknown", 0, ENGINE);
        }
        return answer.get("time") instanceof Long index
                ? new Verdict.Invalid(operations.get(index.intValue()), reason, ENGINE)
                : new Verdict.Invalid(
                        operations.get(operations.size() - 1), "or an earlier one: Knossos names none", ENGINE);
    }

    /** A vector of maps, as Knossos expects it. */
    static String events(Model<?> model, History history) {
        for (Operation o : history.operations()) {
            if (model instanceof QueueOrStack && QueueOrStack.EMPTY.equals(o.result())) {
                throw new NotExpressibleException(
                        "Knossos has no dequeue that finds the queue empty, as " + o.describe() + " does");
            }
        }
        if (history.operations().stream().anyMatch(o -> hasNaN(o.argument()) || hasNaN(o.result()))) {
            throw new NotExpressibleException(
                    "Knossos cannot compare ##NaN, because in Clojure it differs from itself");
        }
        List<Operation> operations = KnossosOperations.of(model, history.operations());
        StringBuilder text = new StringBuilder("[");
        try {
            HistoryWriter.write(History.of(operations), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.append(']').toString();
    }

    private static boolean hasNaN(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return hasNaN(map.keySet()) || hasNaN(map.values());
        }
        return value instanceof Collection<?> all
                ? all.stream().anyMatch(Knossos::hasNaN)
                : value instanceof Double number && number.isNaN();
    }

    /** The function that makes Knossos' model, and its arguments. It is read as data, never evaluated. */
    static String model(Model<?> model, List<Operation> operations) {
        if (model instanceof Register register) {
            return form(register.cas() ? "cas-register" : "register", register.initial());
        }
        if (model instanceof Mutex mutex && !mutex.initial()) {
            return "(knossos.model/mutex)";
        }
        if (model instanceof QueueOrStack collection && collection.firstOut()) {
            return "(knossos.model/fifo-queue)";
        }
        if (model instanceof MultiRegister registers) {
            return form("multi-register", KnossosOperations.initialValues(registers, operations));
        }
        throw new NotExpressibleException(
                "Knossos has no model for this; it has register, cas-register, multi-register, mutex,"
                        + " and fifo-queue without :drain");
    }

    private static String form(String name, Object initial) {
        return "(knossos.model/" + name + " " + Edn.write(initial) + ")";
    }

    @Override
    public void close() {
        call(loadString, "(shutdown-agents)");
        try {
            loader.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
