package io.concordat.cli.internal.search;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.concordat.bytes.Bytes;
import io.concordat.node.internal.json.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.text.Normalizer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What an operator has typed, with everything that it can stand for: a text, a UUID, a number, a date or a time. It is
 * compared with values for {@link Json}, in which bytes are an object with the one field {@code hex}.
 */
public final class SearchTerm {
    private static final int UUID_DIGITS = 32;
    private static final Pattern ID = Pattern.compile("(?:urn:uuid:|0x|[{\"])?([0-9a-f][0-9a-f-]*)[}\"]?");
    private static final Pattern UUID_TEXT = Pattern.compile("[\\p{XDigit}-]{36}");
    private static final Pattern FIELD = Pattern.compile("\"?(\\p{L}[\\p{L}\\w]*)\"? ?[:=] ?(.+)");
    private static final Pattern ISO_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT");
    private static final Pattern MOMENT =
            Pattern.compile(ISO_TIME.pattern() + "\\d\\d:[\\d:.]{2,15}(?:Z|[+-]\\d\\d:\\d\\d)");

    /** Fewer digits would be found in any large binary value. */
    private static final int FEWEST_DIGITS = 8;

    final boolean ignoreCase;

    /** The text itself, without its escapes and quotes, and as the ISO date that it stands for. */
    final Set<String> spellings = new LinkedHashSet<>();

    /** The hex digits of a UUID or of bytes, in lower case; empty if the term is neither. */
    final String hexDigits;

    final List<BigDecimal> numbers;
    final List<LocalDate> dates = new ArrayList<>();
    final List<Instant> instants = new ArrayList<>();

    /** For a term such as {@code amount=19.90}: the name and the value. */
    final Map.@Nullable Entry<String, SearchTerm> field;

    private final String typed;
    private final List<String> folded;
    private final boolean quoted;
    private Duration precision = Duration.ZERO;

    public SearchTerm(String typed, boolean ignoreCase) {
        this(typed, ignoreCase, true);
    }

    private SearchTerm(String typed, boolean ignoreCase, boolean mayNameField) {
        this.typed = typed;
        this.ignoreCase = ignoreCase;
        this.quoted = typed.matches("\"[^\"].*\"");
        spellings.add(typed);
        unescaped(quoted ? typed : '"' + typed + '"').ifPresent(spellings::add);
        Matcher id = ID.matcher(typed.strip().toLowerCase(Locale.ROOT));
        this.hexDigits = id.matches() ? id.group(1).replace("-", "") : "";
        this.numbers = WrittenNumber.readings(typed);
        Optional.ofNullable(WrittenTime.of(typed)).ifPresent(this::add);
        this.folded = spellings.stream().map(this::fold).toList();
        Matcher named = FIELD.matcher(typed);
        this.field = mayNameField && named.matches()
                ? Map.entry(fold(named.group(1)), new SearchTerm(named.group(2), ignoreCase, false))
                : null;
    }

    private void add(WrittenTime written) {
        LocalTime time = written.time();
        if (time == null) {
            dates.addAll(written.dates());
        } else {
            instants.addAll(written.instants(ZoneOffset.UTC));
            precision = written.precision();
        }
        if (written.zone() == null && numbers.isEmpty()) {
            written.dates().forEach(date -> spellings.add(date + (time == null ? "" : "T" + time)));
        }
    }

    private static Optional<String> unescaped(String json) {
        try (JsonParser parser = new JsonFactory().createParser(json)) {
            String text = parser.nextTextValue();
            return parser.nextToken() == null ? Optional.ofNullable(text) : Optional.empty();
        } catch (IOException notEscaped) {
            return Optional.empty();
        }
    }

    /** Whether the term is a part of the value's JSON, or of anything in the value. */
    public boolean occursIn(@Nullable Object value) {
        String json = value == null ? "null" : Json.of(value);
        return json.contains(typed) || fold(json).contains(folded.get(0)) || inParts(value);
    }

    /** For bytes that hold text or UUIDs among other things. */
    public boolean occursInBytes(Bytes bytes) {
        return inText(bytes.toUtf8())
                || (hexDigits.length() >= FEWEST_DIGITS && bytes.toHex().contains(hexDigits));
    }

    private boolean inParts(@Nullable Object value) {
        Bytes bytes = bytesOf(value);
        if (bytes != null) {
            return occursInBytes(bytes);
        } else if (value instanceof Map<?, ?> fields) {
            return fields.entrySet().stream()
                    .anyMatch(each -> inParts(each.getKey())
                            || inParts(each.getValue())
                            || forField(String.valueOf(each.getKey())).covers(each.getValue()));
        } else if (value instanceof List<?> elements) {
            return elements.stream().anyMatch(this::inParts);
        }
        return is(value) || (value instanceof String text && inText(text));
    }

    /** In quotes, a term stands for a whole text, so it is a part only with its quotes. */
    private boolean inText(String text) {
        return (quoted ? folded.subList(0, 1) : folded).stream().anyMatch(fold(text)::contains)
                || (mayNameIdIn(text) && digitsOf(text).contains(hexDigits))
                || (!quoted && hasMomentIn(text));
    }

    private boolean covers(@Nullable Object value) {
        return is(value) || (value instanceof String text && coversMoment(text));
    }

    /** The term that the value of a field is compared with. */
    SearchTerm forField(String name) {
        return field != null && field.getKey().equals(fold(name)) ? field.getValue() : this;
    }

    /** Whether the term stands for the whole of a value that has no parts. */
    public boolean is(@Nullable Object value) {
        Bytes bytes = bytesOf(value);
        if (bytes != null) {
            return (!bytes.isEmpty() && bytes.toHex().equals(hexDigits)) || is(bytes.toUtf8());
        } else if (value instanceof Number) {
            return numbers.stream().anyMatch(number -> number.compareTo(new BigDecimal(value.toString())) == 0);
        } else if (value instanceof String text) {
            return folded.contains(fold(text))
                    || (isUuid() && digitsOf(text).equals(hexDigits))
                    || isMoment(text, Duration.ofNanos(1));
        }
        return value instanceof Boolean && typed.equalsIgnoreCase(value.toString());
    }

    /** As {@link #is}, but texts and bytes may continue. */
    boolean begins(@Nullable Object value) {
        Bytes bytes = bytesOf(value);
        if (bytes != null) {
            return (!hexDigits.isEmpty() && bytes.toHex().startsWith(hexDigits)) || begins(bytes.toUtf8());
        }
        return is(value)
                || (value instanceof String text
                        && (text.startsWith(typed)
                                || coversMoment(text)
                                || folded.stream().anyMatch(fold(text)::startsWith)
                                || (mayNameIdIn(text) && digitsOf(text).startsWith(hexDigits))));
    }

    private boolean hasMomentIn(String text) {
        return !instants.isEmpty() && MOMENT.matcher(text).results().anyMatch(each -> coversMoment(each.group()));
    }

    /** 14:00 covers that whole minute, and 14:00:07 that second, whatever the zones of the term and the text. */
    private boolean coversMoment(String text) {
        return isMoment(text, precision);
    }

    private boolean isMoment(String text, Duration within) {
        if (instants.isEmpty() || !ISO_TIME.matcher(text).lookingAt()) {
            return false;
        }
        try {
            Instant moment = ZonedDateTime.parse(text).toInstant();
            return instants.stream().anyMatch(from -> !moment.isBefore(from) && moment.isBefore(from.plus(within)));
        } catch (DateTimeException withoutZone) {
            return false;
        }
    }

    boolean isUuid() {
        return hexDigits.length() == UUID_DIGITS;
    }

    private boolean mayNameIdIn(String text) {
        return isUuid()
                || (hexDigits.length() >= FEWEST_DIGITS
                        && UUID_TEXT.matcher(text).matches());
    }

    private static String digitsOf(String text) {
        return text.replace("-", "").toLowerCase(Locale.ROOT);
    }

    /** Null unless {@code value} shows bytes. */
    static @Nullable Bytes bytesOf(@Nullable Object value) {
        return value instanceof Map<?, ?> map
                        && map.size() == 1
                        && map.get("hex") instanceof String hex
                        && hex.length() % 2 == 0
                        && hex.chars().allMatch(HexFormat::isHexDigit)
                ? Bytes.fromHex(hex)
                : null;
    }

    /** An accent may be a character of its own. Upper case, unlike lower case, also equates ß with ss. */
    private String fold(String text) {
        return Normalizer.normalize(ignoreCase ? text.toUpperCase(Locale.ROOT) : text, Normalizer.Form.NFC);
    }
}
