package io.concordat.jepsen.history;

import io.concordat.jepsen.history.internal.Edn.EdnException;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.history.internal.Edn.Symbol;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.net.internal.text.SavedText;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads EDN, and the other forms that Clojure prints, value by value. Integers become {@code Long} (or
 * {@code BigInteger}), exact decimals {@code BigDecimal}, vectors and lists {@code List}; maps and sets keep their
 * order; tags and metadata are dropped. Holds one buffer, whatever the length of the text.
 */
public final class EdnReader {
    private static final int END = -1;
    private static final int KNOWN_KEYWORDS = 512;
    private static final int LONGEST_KNOWN_KEYWORD = 256;

    private final Reader in;
    private final char[] buffer;
    private int at;
    private int filled;
    private char last;
    private long line;
    private long offset;
    private int depth;
    /** The estimated size of the outermost value that is being read. */
    private long bytes;
    /** The first form since {@link #takeFlaw} that has a clear end but no clear meaning. */
    private @Nullable EdnException flaw;

    private char[] token = new char[64];
    private int length;
    /** By a hash of their characters: a history repeats a dozen keywords a million times. */
    private final @Nullable Keyword[] keywords = new Keyword[KNOWN_KEYWORDS];

    public EdnReader(Reader in) {
        this(in, 1 << 13, 1);
    }

    /** For a part of a file that begins in this line. */
    EdnReader(String text, long line) {
        this(new StringReader(text), 64, line);
    }

    private EdnReader(Reader in, int bufferSize, long line) {
        this.in = in;
        this.buffer = new char[bufferSize];
        this.line = line;
    }

    /** Parses a text that holds one value. */
    public static @Nullable Object parse(String text) {
        EdnReader reader = new EdnReader(text, 1);
        try {
            Object value = reader.read();
            if (reader.peekPast() != END) {
                throw reader.expected("one value, not more");
            }
            return value;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The next character after blanks, commas, comments and discarded values; -1 at the end. It is not consumed. */
    int peekPast() throws IOException {
        while (true) {
            int c = peek();
            if (c == ';') {
                while (c != '\n' && c != '\r' && c != END) {
                    c = next();
                }
            } else if (c != END && (c <= ' ' || c == ',' || isInvisible(c))) {
                next();
            } else if (c == '#' && second() == '_') {
                next();
                next();
                discard();
            } else {
                return c;
            }
        }
    }

    private static boolean isInvisible(int c) {
        return Character.isWhitespace(c) || Character.getType(c) == Character.FORMAT;
    }

    /** Consumes a character; -1 at the end. */
    int next() throws IOException {
        int c = peek();
        if (c != END) {
            at++;
            offset++;
            if (c == SavedText.DAMAGE && flaw == null && !Character.isHighSurrogate(last)) {
                flaw = new EdnException(SavedText.refusal(line));
            }
            line += c == '\r' || (c == '\n' && last != '\r') ? 1 : 0;
            last = (char) c;
        }
        return c;
    }

    /** Reads a value; {@code nil} is null. */
    public @Nullable Object read() throws IOException {
        Object value = readLeniently();
        EdnException found = takeFlaw();
        if (found != null) {
            throw found;
        }
        return value;
    }

    /**
     * Clojure prints some things that it cannot read, such as a keyword with a blank in it. This reads past them. A
     * caller that uses the value must check {@link #takeFlaw}.
     */
    @Nullable
    Object readLeniently() throws IOException {
        if (depth == 0) {
            bytes = 0;
        }
        if (depth > ReadLimits.DEPTH) {
            throw expected("at most " + ReadLimits.DEPTH + " levels of nesting");
        }
        bytes += ReadLimits.VALUE_BYTES;
        if (bytes > ReadLimits.EVENT_BYTES) {
            throw expected("a value that fits into " + ReadLimits.heapAdvice());
        }
        depth++;
        Object value = form();
        depth--;
        return value;
    }

    @Nullable
    EdnException takeFlaw() {
        EdnException found = flaw;
        flaw = null;
        return found;
    }

    private Symbol flawed(String expected, String found) {
        if (flaw == null) {
            flaw = expected(expected + ", not " + SafeText.excerpt(found));
        }
        return new Symbol(found);
    }

    private void discard() throws IOException {
        EdnException before = flaw;
        readLeniently();
        flaw = before;
    }

    /** Consumes the tags and the metadata in front of a map, and its opening brace. False when no map follows. */
    boolean enterMap() throws IOException {
        for (int c = peekPast(); c == '^' || (c == '#' && second() != '{'); c = peekPast()) {
            next();
            if (c == '^') {
                discard();
            } else {
                word();
            }
        }
        return next() == '{';
    }

    /** How many characters have been consumed. */
    long offset() {
        return offset;
    }

    long line() {
        return line;
    }

    private @Nullable Object form() throws IOException {
        int first = peekPast();
        next();
        return switch (first) {
            case END -> throw expected("a value, not the end");
            case '[' -> Collections.unmodifiableList(elements(']', new ArrayList<>(4)));
            case '(' -> Collections.unmodifiableList(elements(')', new ArrayList<>(4)));
            case '{' -> map("");
            case '"' -> string();
            case '#' -> tagged();
            case '^' -> {
                discard();
                yield readLeniently();
            }
            case ':' -> keyword();
            case '\\' -> character();
            case ']', ')', '}' -> throw expected("a value, not " + (char) first);
            default -> atom((char) first);
        };
    }

    EdnException expected(String what) {
        return new EdnException("line " + line + ": expected " + what);
    }

    private <C extends Collection<@Nullable Object>> C elements(char end, C found) throws IOException {
        while (peekPast() != end) {
            found.add(readLeniently());
        }
        next();
        return found;
    }

    /** {@code #:a{:b 1}} has the namespace "a" and means {@code {:a/b 1}}. */
    private Map<@Nullable Object, @Nullable Object> map(String namespace) throws IOException {
        Map<@Nullable Object, @Nullable Object> found = new LinkedHashMap<>();
        while (peekPast() != '}') {
            Object key = readLeniently();
            if (!namespace.isEmpty() && key instanceof Keyword keyword) {
                key = Keyword.of(qualified(namespace, keyword.name()));
            } else if (!namespace.isEmpty() && key instanceof Symbol symbol) {
                key = new Symbol(qualified(namespace, symbol.name()));
            }
            found.put(key, peekPast() == '}' ? flawed("a value for every key of a map", "}") : readLeniently());
        }
        next();
        return Collections.unmodifiableMap(found);
    }

    /** The namespace "_" stands for none. */
    private String qualified(String namespace, String name) {
        bytes += 2L * namespace.length();
        if (name.startsWith("_/")) {
            return name.substring(2);
        }
        return name.contains("/") ? name : namespace + "/" + name;
    }

    /** What follows a {@code #}. */
    private @Nullable Object tagged() throws IOException {
        return switch (peek()) {
            case '{' -> {
                next();
                yield Collections.unmodifiableSet(elements('}', new LinkedHashSet<>()));
            }
            case '"' -> pattern();
            case '<' -> unreadable();
            case '\'' -> new Symbol("#" + word());
            case ':' -> {
                String namespace = word().substring(1);
                peekPast();
                if (next() != '{') {
                    throw expected("a map after its namespace");
                }
                yield map(namespace);
            }
            case '#' ->
                switch (word()) {
                    case "#Inf" -> Double.POSITIVE_INFINITY;
                    case "#-Inf" -> Double.NEGATIVE_INFINITY;
                    case "#NaN" -> Double.NaN;
                    default -> flawed("##Inf, ##-Inf or ##NaN", "#" + token());
                };
            default -> word().isEmpty() ? flawed("a value that is printed in full", "#") : readLeniently();
        };
    }

    /** A regular expression keeps its backslashes. */
    private String pattern() throws IOException {
        next();
        length = 0;
        for (int c = next(); c != '"'; c = next()) {
            push(c);
            if (c == '\\') {
                push(next());
            }
        }
        return token();
    }

    /** {@code #<Class text>}: how pprint, and Clojure before 1.7, print an object. The text may contain arrows. */
    private String unreadable() throws IOException {
        length = 0;
        int open = 0;
        int previous = '#';
        do {
            int c = next();
            push(c);
            if (c == '<' && previous == '#') {
                open++;
            } else if (c == '>' && previous != '-' && previous != '=' && endsObject(open)) {
                open--;
            }
            previous = c;
        } while (open > 0);
        return "#" + token();
    }

    private boolean endsObject(int open) throws IOException {
        return delimits(peek()) || (open > 1 && peek() == '>');
    }

    private String string() throws IOException {
        length = 0;
        for (int c = next(); c != '"'; c = next()) {
            push(c == '\\' ? escaped() : c);
        }
        return token();
    }

    private int escaped() throws IOException {
        int c = next();
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'u' -> {
                int code = 0;
                for (int i = 0; i < 4; i++) {
                    int digit = Character.digit(next(), 16);
                    if (digit < 0) {
                        throw expected("four hexadecimal digits");
                    }
                    code = code * 16 + digit;
                }
                yield code;
            }
            default -> c;
        };
    }

    private Object character() throws IOException {
        length = 0;
        push(next());
        String name = rest();
        return switch (name) {
            case "newline" -> "\n";
            case "space" -> " ";
            case "tab" -> "\t";
            case "return" -> "\r";
            case "formfeed" -> "\f";
            case "backspace" -> "\b";
            default -> name.matches("u[0-9a-fA-F]{4}") ? Character.toString(Integer.parseInt(name, 1, 5, 16)) : name;
        };
    }

    private @Nullable Object atom(char first) throws IOException {
        length = 0;
        push(first);
        scan();
        boolean signed = (first == '-' || first == '+') && length > 1;
        char digit = signed ? token[1] : first;
        if (digit >= '0' && digit <= '9') {
            return number(signed ? 1 : 0);
        }
        String name = token();
        return switch (name) {
            case "nil" -> null;
            case "true" -> true;
            case "false" -> false;
            case "..." -> flawed("a value that is printed in full", name);
            default -> new Symbol(name);
        };
    }

    private Object number(int from) {
        if (length <= 18) {
            long value = 0;
            int i = from;
            while (i < length && token[i] >= '0' && token[i] <= '9') {
                value = value * 10 + (token[i++] - '0');
            }
            if (i == length) {
                return token[0] == '-' ? -value : value;
            }
        }
        if (length > ReadLimits.NUMBER_CHARACTERS) {
            return flawed("a number of at most " + ReadLimits.NUMBER_CHARACTERS + " characters", "one of " + length);
        }
        Object number = EdnNumbers.parse(token());
        return number == null ? flawed("a number", token()) : number;
    }

    private Keyword keyword() throws IOException {
        length = 0;
        scan();
        if (length == 0) {
            flawed("a keyword with a name", ":");
        }
        int hash = length;
        for (int i = 0; i < length; i++) {
            hash = 31 * hash + token[i];
        }
        int slot = (hash ^ (hash >>> 9)) & (KNOWN_KEYWORDS - 1);
        Keyword known = keywords[slot];
        if (known == null || !known.name().contentEquals(CharBuffer.wrap(token, 0, length))) {
            known = Keyword.of(token());
            keywords[slot] = length <= LONGEST_KNOWN_KEYWORD ? known : null;
        }
        return known;
    }

    private String word() throws IOException {
        length = 0;
        return rest();
    }

    private String rest() throws IOException {
        scan();
        return token();
    }

    private String token() {
        bytes += 2L * length;
        return new String(token, 0, length);
    }

    /** Adds the characters up to a delimiter to the token. */
    private void scan() throws IOException {
        while (!delimits(peek())) {
            push(next());
        }
    }

    private void push(int c) {
        if (c == END) {
            throw expected("more, not the end");
        }
        if (length == token.length) {
            if (length >= ReadLimits.LINE_CHARACTERS) {
                throw expected("at most " + ReadLimits.LINE_CHARACTERS + " characters in one value");
            }
            token = Arrays.copyOf(token, Math.min(length * 2, ReadLimits.LINE_CHARACTERS));
        }
        token[length++] = (char) c;
    }

    private static boolean delimits(int c) {
        return c <= ' ' || c == ',' || c == '"' || c == ';' || c == '(' || c == ')' || c == '[' || c == ']' || c == '{'
                || c == '}';
    }

    int peek() throws IOException {
        if (at == filled) {
            at = 0;
            filled = Math.max(0, in.read(buffer, 0, buffer.length));
        }
        return at < filled ? buffer[at] : END;
    }

    private int second() throws IOException {
        if (at + 1 >= filled) {
            int kept = filled - at;
            System.arraycopy(buffer, at, buffer, 0, kept);
            at = 0;
            filled = kept + Math.max(0, in.read(buffer, kept, buffer.length - kept));
        }
        return at + 1 < filled ? buffer[at + 1] : END;
    }
}
