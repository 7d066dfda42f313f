package io.concordat.jepsen.check;

import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.history.Edn;
import io.concordat.jepsen.history.Edn.Keyword;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.HistoryWriter;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.CollectionModels.QueueOrStack;
import io.concordat.jepsen.model.LockModels.Mutex;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.RegisterModels.MultiRegister;
import io.concordat.jepsen.model.RegisterModels.Register;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Jepsen's own checker, if the user has it. It is called through Clojure by reflection, in a class loader of its own,
 * so that nothing here depends on it. Its linear and WGL searches compete. Not thread-safe.
 */
public final class Knossos implements AutoCloseable {
    /** What it needs, as a message for users. */
    public static final String WANTED =
            "a class path with clojure, spec.alpha, core.specs.alpha, math.combinatorics, tools.cli, tools.logging"
                    + " (Maven Central), knossos, potemkin, riddley, slingshot, interval-metrics, analemma, multiset,"
                    + " high-scale-lib (Clojars, or their sources), in --knossos-classpath or CONCORDAT_KNOSSOS";

    /** Its own limit would leave the searches running. They need Clojure until they have ended. */
    private static final String PROGRAM =
            """
            (require 'clojure.edn 'knossos.model 'knossos.linear 'knossos.wgl 'knossos.search)
            (fn [model history millis]
              (let [start (load-string model)
                    events (clojure.edn/read-string history)
                    linear (knossos.linear/start-analysis start events)
                    wgl (knossos.wgl/start-analysis start events)
                    race (knossos.search/competition {:linear linear :wgl wgl})]
                (try
                  (:valid? (knossos.search/results race millis nil))
                  (finally
                    (knossos.search/abort! race :limit)
                    (doseq [search [linear wgl]] (knossos.search/results search 2000 nil))))))
            """;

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
                .map(Knossos::url)
                .toArray(URL[]::new);
        loader = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader());
        try {
            Method var = loader.loadClass("clojure.java.api.Clojure").getMethod("var", Object.class, Object.class);
            loadString = inLoader(() -> var.invoke(null, "clojure.core", "load-string"));
        } catch (ReflectiveOperationException e) {
            throw new KnossosMissingException("there is no Clojure on the class path " + classPath);
        }
        program = Objects.requireNonNull(call(loadString, PROGRAM));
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
            throw new KnossosMissingException("Knossos failed: " + e.getCause());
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
        String start = model(model);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis);
        boolean undecided = false;
        for (Problem<S> object : Problem.split(model, history)) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                return Validity.UNKNOWN;
            }
            Object valid = call(program, start, events(model, History.of(object.operations())), left);
            if (Boolean.FALSE.equals(valid)) {
                return Validity.INVALID;
            }
            undecided |= !Boolean.TRUE.equals(valid);
        }
        return undecided ? Validity.UNKNOWN : Validity.VALID;
    }

    /** A vector of maps, as Knossos expects it. */
    static String events(Model<?> model, History history) {
        boolean queue = model instanceof QueueOrStack;
        List<Operation> operations = history.operations().stream()
                // For Knossos every cas succeeds.
                .filter(o -> !Register.DIFFERENT.equals(o.result()))
                .map(o -> queue ? renamed(o) : o)
                .toList();
        StringBuilder text = new StringBuilder("[");
        try {
            HistoryWriter.write(History.of(operations), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.append(']').toString();
    }

    /** Knossos expects the element in the result of an enqueue, and has no result for an empty queue. */
    private static Operation renamed(Operation o) {
        boolean puts = List.of("add", "enq", "enqueue").contains(o.f());
        if (QueueOrStack.EMPTY.equals(o.result())) {
            throw new NotExpressibleException(
                    "Knossos has no dequeue that finds the queue empty, as " + o.describe() + " does");
        }
        return new Operation(
                o.id(),
                o.process(),
                puts ? "enqueue" : "dequeue",
                o.key(),
                o.argument(),
                puts ? o.argument() : o.result(),
                o.completed(),
                o.interval());
    }

    /** An expression for Knossos' model with the same initial state. */
    static String model(Model<?> model) {
        if (model instanceof Register register) {
            return model(register.cas() ? "cas-register" : "register", register.initial());
        }
        if (model instanceof Mutex mutex && !mutex.initial()) {
            return "(knossos.model/mutex)";
        }
        if (model instanceof QueueOrStack collection && collection.firstOut()) {
            return "(knossos.model/fifo-queue)";
        }
        if (model instanceof MultiRegister registers) {
            Map<Object, Object> values = new TreeMap<>(Comparator.comparing(Object::toString));
            values.put(Keyword.of("x"), registers.otherwise());
            values.put(Keyword.of("y"), registers.otherwise());
            values.putAll(registers.initial());
            return model("multi-register", values);
        }
        throw new NotExpressibleException(
                "Knossos has no model for this; it has register, cas-register, multi-register, mutex, fifo-queue");
    }

    private static String model(String name, Object initial) {
        return "(knossos.model/" + name + " '" + Edn.write(initial) + ")";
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
