package io.concordat.jepsen.check;

import io.concordat.jepsen.history.internal.SafeText;
import java.util.Arrays;
import java.util.Locale;

/** A page under construction, in one file that loads nothing. */
public final class Html {
    private static final String STYLE = "body{font:15px/1.5 system-ui,sans-serif;margin:2em;max-width:100em}"
            + "svg{background:#fafafa;border:1px solid #ddd}text{font:11px monospace}"
            + "table{border-collapse:collapse}td,th{padding:2px 12px;text-align:left;border-bottom:1px solid #ddd}"
            + ".good{color:#15803d}.bad{color:#b91c1c;font-weight:bold}.open{color:#b45309}"
            + ".wide{overflow-x:auto}li{font-family:monospace}p,li,h1,h2{overflow-wrap:anywhere}"
            + "table{display:block;overflow-x:auto}.plot{max-width:100%;height:auto;box-sizing:border-box}"
            // A plot shrinks with its labels, so on a phone they start out larger.
            + "@media(max-width:40em){body{margin:1em}td,th{padding:2px 6px}"
            + ".plot{overflow:visible;padding:4px 0 0 1.5em}.plot circle{r:4px}"
            + ".plot text{font-size:28px}.plot .nemesis{font-size:17px}}";

    private final StringBuilder out = new StringBuilder();

    /** Appends HTML as it is. */
    public Html add(String html) {
        out.append(html);
        return this;
    }

    /** Appends HTML in the form of {@link String#format}. Texts among the values are escaped. */
    public Html add(String form, Object... values) {
        Object[] escaped = Arrays.stream(values)
                .map(value -> value instanceof String text ? escaped(text) : value)
                .toArray();
        return add(String.format(Locale.ROOT, form, escaped));
    }

    private static String escaped(String text) {
        StringBuilder printable = new StringBuilder();
        text.codePoints().forEach(c -> {
            if (c == '\n' || c == '\t') {
                printable.appendCodePoint(c);
            } else {
                SafeText.append(printable, c);
            }
        });
        return printable
                .toString()
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    /** The complete page. */
    public String page(String title) {
        return "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
                + "<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\"><title>" + escaped(title)
                + "</title><style>" + STYLE + "</style></head><body>\n" + out + "</body></html>\n";
    }
}
