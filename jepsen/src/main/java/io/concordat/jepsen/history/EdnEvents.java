package io.concordat.jepsen.history;

import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.Edn.EdnException;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.history.internal.SafeText;
import java.io.IOException;
import java.io.Reader;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads Jepsen's maps: in one vector or list, or one after another. */
final class EdnEvents {
    private EdnEvents() {}

    static void read(Reader text, EventCollector events) throws IOException {
        QuotingReader source = new QuotingReader(text);
        EdnReader in = new EdnReader(source);
        int first = in.peekPast();
        int end = first == '[' ? ']' : first == '(' ? ')' : -1;
        if (end != -1) {
            in.next();
        }
        while (in.peekPast() != end) {
            if (in.peekPast() == -1) {
                throw in.expected((char) end + ", not the end of the file");
            }
            event(in, source, events);
        }
        in.next();
        if (in.peekPast() != -1) {
            throw in.expected("the end of the file after the end of the history");
        }
    }

    /** Errors and the values of the nemesis hold any printed object. Only what is checked must be well-formed. */
    private static void event(EdnReader in, QuotingReader source, EventCollector events) throws IOException {
        long line = in.line();
        if (!in.enterMap()) {
            throw in.expected("an operation, which is a map");
        }
        Map<String, @Nullable Object> fields = new HashMap<>();
        Map<String, String> texts = new HashMap<>();
        EdnException flaw = null;
        // Forms since the value of the last known field. They need not be pairs: ":error :timed out" has three.
        int others = 0;
        boolean valueFollows = false;
        while (in.peekPast() != '}') {
            Object form = in.readLeniently();
            in.takeFlaw();
            boolean known = form instanceof Keyword key && EventCollector.FIELDS.contains(key.name());
            if (known && !valueFollows) {
                String name = EventCollector.name(form);
                in.peekPast();
                source.begin(in.offset());
                fields.put(name, in.readLeniently());
                if (EventCollector.QUOTED.contains(name)) {
                    texts.put(name, source.textUntil(in.offset()));
                }
                flaw = flaw == null ? in.takeFlaw() : flaw;
                others = 0;
            } else {
                if (!valueFollows && form instanceof Keyword key && EventCollector.isMisspelled(key.name())) {
                    fields.put(key.name(), null);
                }
                if (others++ == 0 && !(form instanceof Keyword || form instanceof String)) {
                    flaw = in.expected("a keyword as a key, not " + SafeText.excerpt(Edn.write(form)));
                }
                valueFollows = !valueFollows && (form instanceof Keyword || form instanceof String);
            }
        }
        if (valueFollows) {
            flaw = in.expected("a value for every key of a map");
        }
        in.next();
        if (events.isOfClient(fields)) {
            String type = EventCollector.name(fields.get("type"));
            if (flaw != null && !type.equals("fail") && !type.equals("info")) {
                throw flaw;
            }
            events.accept(fields, texts, line);
        } else {
            events.marker(fields);
        }
    }
}
