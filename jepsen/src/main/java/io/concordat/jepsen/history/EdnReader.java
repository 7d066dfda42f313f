package io.concordat.jepsen.history;

import io.concordat.jepsen.history.Edn.EdnException;
import io.concordat.jepsen.history.Edn.Keyword;
import io.concordat.jepsen.history.Edn.Symbol;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads EDN value by value. Integers become {@code Long} (or {@code BigInteger}), vectors and lists {@code List}; maps
 * and sets keep their order; tags are dropped. Holds one buffer, whatever the length of the text.
 */
public final class EdnReader {
    private static final int END = -1;
    private static final int DEEPEST = 200;
    private static final int LONGEST_TOKEN = 1 << 24;
    private static final int KNOWN_KEYWORDS = 512;

    private final Reader in;
    private final char[] buffer = new char[1 << 16];
    private int at;
    private int filled;
    private int line = 1;
    private int depth;
    private char[] token = new char[64];
    private int length;
    /** By a hash of their characters: a history repeats a dozen keywords a million times. */
    private final @Nullable Keyword[] keywords = new Keyword[KNOWN_KEYWORDS];

    public EdnReader(Reader in) {
        this.in = in;
    }

    /** Parses a text that holds one value. */
    public static @Nullable Object parse(String text) {
        EdnReader reader = new EdnReader(new StringReader(text));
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
                while (c != '\n' && c != END) {
                    c = next();
                }
            } else if (c != END && (c <= ' ' || c == ',' || c == '\uFEFF' || Character.isWhitespace(c))) {
                next();
            } else if (c == '#' && second() == '_') {
                next();
                next();
                read();
            } else {
                return c;
            }
        }
    }

    /** Consumes a character; -1 at the end. */
    int next() throws IOException {
        int c = peek();
        if (c != END) {
            at++;
            line += c == '\n' ? 1 : 0;
        }
        return c;
    }

    /** Reads a value; {@code nil} is null. */
    public @Nullable Object read() throws IOException {
        int first = peekPast();
        next();
        return switch (first) {
            case END -> throw expected("a value, not the end");
            case '[' -> Collections.unmodifiableList(elements(']'));
            case '(' -> Collections.unmodifiableList(elements(')'));
            case '{' -> map();
            case '"' -> string();
            case '#' -> tagged();
            case ':' -> keyword();
            case '\\' -> character();
            case ']', ')', '}' -> throw expected("a value, not " + (char) first);
            default -> atom((char) first);
        };
    }

    EdnException expected(String what) {
        return new EdnException("line " + line + ": expected " + what);
    }

    private List<@Nullable Object> elements(char end) throws IOException {
        if (++depth > DEEPEST) {
            throw expected("at most " + DEEPEST + " levels");
        }
        List<@Nullable Object> found = new ArrayList<>(4);
        while (peekPast() != end) {
            found.add(read());
        }
        next();
        depth--;
        return found;
    }

    private Map<@Nullable Object, @Nullable Object> map() throws IOException {
        List<@Nullable Object> flat = elements('}');
        if (flat.size() % 2 != 0) {
            throw expected("a value for every key of a map");
        }
        Map<@Nullable Object, @Nullable Object> found = new LinkedHashMap<>();
        for (int i = 0; i < flat.size(); i += 2) {
            found.put(flat.get(i), flat.get(i + 1));
        }
        return Collections.unmodifiableMap(found);
    }

    /** A set, a symbolic number, or a tag with its value. */
    private @Nullable Object tagged() throws IOException {
        int c = peek();
        if (c == '{') {
            next();
            return Collections.unmodifiableSet(new LinkedHashSet<>(elements('}')));
        }
        if (c == '#') {
            next();
            return switch (word()) {
                case "Inf" -> Double.POSITIVE_INFINITY;
                case "-Inf" -> Double.NEGATIVE_INFINITY;
                default -> Double.NaN;
            };
        }
        word();
        return read();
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
            default -> name;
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
            case "true" -> Boolean.TRUE;
            case "false" -> Boolean.FALSE;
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
        String text = token();
        try {
            if (text.matches("[+-]?[0-9]+N?")) {
                BigInteger big = new BigInteger(text.replace("N", "").replace("+", ""));
                return big.bitLength() < 64 ? (Object) big.longValue() : big;
            }
            return Double.valueOf(text.endsWith("M") ? text.substring(0, text.length() - 1) : text);
        } catch (NumberFormatException e) {
            throw expected("a number, not " + text);
        }
    }

    private Keyword keyword() throws IOException {
        length = 0;
        scan();
        int hash = length;
        for (int i = 0; i < length; i++) {
            hash = 31 * hash + token[i];
        }
        int slot = (hash ^ (hash >>> 9)) & (KNOWN_KEYWORDS - 1);
        Keyword known = keywords[slot];
        if (known == null || !known.name().contentEquals(CharBuffer.wrap(token, 0, length))) {
            known = Keyword.of(word(token()));
            keywords[slot] = known;
        }
        return known;
    }

    private String word() throws IOException {
        length = 0;
        return word(rest());
    }

    private String word(String text) {
        if (text.isEmpty()) {
            throw expected("a word");
        }
        return text;
    }

    private String rest() throws IOException {
        scan();
        return token();
    }

    private String token() {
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
            if (length >= LONGEST_TOKEN) {
                throw expected("at most " + LONGEST_TOKEN + " characters in one value");
            }
            token = Arrays.copyOf(token, length * 2);
        }
        token[length++] = (char) c;
    }

    private static boolean delimits(int c) {
        return c <= ' ' || c == ',' || c == '"' || c == ';' || c == '(' || c == ')' || c == '[' || c == ']' || c == '{'
                || c == '}';
    }

    private int peek() throws IOException {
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
