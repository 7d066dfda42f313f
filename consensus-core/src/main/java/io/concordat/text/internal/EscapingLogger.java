package io.concordat.text.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/** The loggers of {@link Logs}. They are proxies, because SLF4J 1.7 and 2 share no base class that would do. */
final class EscapingLogger implements InvocationHandler {
    private static final Map<String, Level> LEVELS = Map.of(
            "trace", Level.TRACE, "debug", Level.DEBUG, "info", Level.INFO, "warn", Level.WARN, "error", Level.ERROR);

    private final Logger target;

    private EscapingLogger(Logger target) {
        this.target = target;
    }

    static Logger around(Logger target) {
        Class<?>[] types = {Logger.class};
        return (Logger) Proxy.newProxyInstance(Logger.class.getClassLoader(), types, new EscapingLogger(target));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] parameters) throws Exception {
        Level level = LEVELS.get(method.getName());
        if (level == null || parameters == null) {
            return method.invoke(target, parameters);
        }
        if (isEnabled(level) && Logs.isAudible()) {
            Object[] arguments = method.isVarArgs()
                    ? (Object[]) parameters[1]
                    : Arrays.copyOfRange(parameters, 1, parameters.length);
            log(proxy.getClass(), level, Objects.toString(parameters[0]), arguments);
        }
        return null;
    }

    private boolean isEnabled(Level level) {
        return switch (level) {
            case TRACE -> target.isTraceEnabled();
            case DEBUG -> target.isDebugEnabled();
            case INFO -> target.isInfoEnabled();
            case WARN -> target.isWarnEnabled();
            case ERROR -> target.isErrorEnabled();
        };
    }

    /** @param boundary with it, a layout shows the class and line of the caller, not those of this class */
    private void log(Class<?> boundary, Level level, String pattern, Object[] arguments) {
        FormattingTuple event = MessageFormatter.arrayFormat(pattern, arguments);
        String line = ControlCharacters.escape(event.getMessage());
        Throwable cause = event.getThrowable() == null ? null : EscapedException.ifNeeded(event.getThrowable());
        if (target instanceof LocationAwareLogger located) {
            // Structured logs group their events by the pattern, so it stays if it can.
            boolean asItIs = line.equals(event.getMessage());
            Object[] kept = asItIs ? event.getArgArray() : null;
            located.log(null, boundary.getName(), level.toInt(), asItIs ? pattern : line, kept, cause);
            return;
        }
        switch (level) {
            case TRACE -> target.trace(line, cause);
            case DEBUG -> target.debug(line, cause);
            case INFO -> target.info(line, cause);
            case WARN -> target.warn(line, cause);
            case ERROR -> target.error(line, cause);
        }
    }
}
