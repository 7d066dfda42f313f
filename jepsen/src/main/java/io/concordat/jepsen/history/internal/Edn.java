package io.concordat.jepsen.history.internal;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes values as EDN. */
public final class Edn {
    /** A decimal with a larger exponent is written with that exponent. */
    private static final int PLAIN_DIGITS = 20;

    private Edn() {}

    public static String write(@Nullable Object value) {
        StringBuilder out = new StringBuilder();
        write(out, value);
        return out.toString();
    }

    public static void write(StringBuilder out, @Nullable Object value) {
        if (value == null) {
            out.append("nil");
        } else if (value instanceof String text) {
            string(out, text);
        } else if (value instanceof Map<?, ?> map) {
            String separator = "{";
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                out.append(separator);
                write(out, entry.getKey());
                out.append(' ');
                write(out, entry.getValue());
                separator = ", ";
            }
            out.append(map.isEmpty() ? "{}" : "}");
        } else if (value instanceof Set<?> set) {
            sequence(out, "#{", set, '}');
        } else if (value instanceof Collection<?> list) {
            sequence(out, "[", list, ']');
        } else if (value instanceof BigDecimal exact) {
            out.append(Math.abs((long) exact.scale()) <= PLAIN_DIGITS ? exact.toPlainString() : exact.toString())
                    .append('M');
        } else if (value instanceof Double number && !Double.isFinite(number)) {
            out.append(number.isNaN() ? "##NaN" : number > 0 ? "##Inf" : "##-Inf");
        } else {
            out.append(value);
        }
    }

    private static void sequence(StringBuilder out, String open, Collection<?> elements, char close) {
        out.append(open);
        boolean first = true;
        for (Object element : elements) {
            if (!first) {
                out.append(' ');
            }
            first = false;
            write(out, element);
        }
        out.append(close);
    }

    private static void string(StringBuilder out, String text) {
        out.append('"');
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            i += Character.charCount(c);
            switch (c) {
                case '"' -> out.append("\\\"");
                case '\\' -> out.append("\\\\");
                case '\n' -> out.append("\\n");
                case '\t' -> out.append("\\t");
                case '\r' -> out.append("\\r");
                default -> SafeText.append(out, c);
            }
        }
        out.append('"');
    }

    /** A keyword, without its colon; {@code :a/b} is named {@code a/b}. */
    public record Keyword(String name) implements Comparable<Keyword> {
        public static Keyword of(String name) {
            return new Keyword(name);
        }

        @Override
        public int compareTo(Keyword other) {
            return name.compareTo(other.name);
        }

        @Override
        public String toString() {
            return ":" + name;
        }
    }

    /** A bare word. */
    public record Symbol(String name) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** The text is no EDN; the message names the line. */
    public static final class EdnException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public EdnException(String message) {
            super(message);
        }
    }
}
