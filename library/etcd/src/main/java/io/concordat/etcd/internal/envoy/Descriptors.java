package io.concordat.etcd.internal.envoy;

import com.google.protobuf.ByteString;
import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.wire.Envoy.RateLimitDescriptor;
import io.concordat.services.limiter.internal.Hits;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A descriptor as the limiter names it: {@code DOMAIN/KEY=VALUE,KEY=VALUE}. Values come from requests to Envoy, so they
 * may have any length and any bytes. Two descriptors never get one name.
 */
final class Descriptors {
    /** The number of bytes that patterns see at either end of a longer value. */
    private static final int VALUE_END = 256;

    private Descriptors() {}

    static Bytes name(ByteString domain, RateLimitDescriptor descriptor) {
        String name = descriptor.getEntriesList().stream()
                .map(entry -> escaped(entry.getKey()).replace("=", "%3D") + "=" + bounded(escaped(entry.getValue())))
                .collect(Collectors.joining(",", escaped(domain).replace("/", "%2F") + "/", ""));
        return Hits.shortened(Bytes.utf8(name), Hits.MAX_DESCRIPTOR_BYTES);
    }

    private static String escaped(ByteString bytes) {
        boolean text = bytes.isValidUtf8();
        String escaped = bytes.toString(text ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1)
                .replace("%", "%25")
                .replace(",", "%2C");
        if (text) {
            return escaped;
        }
        StringBuilder ascii = new StringBuilder();
        escaped.chars()
                .forEach(c -> ascii.append(
                        c < 0x80
                                ? Character.toString(c)
                                : "%" + Integer.toHexString(c).toUpperCase(Locale.ROOT)));
        return ascii.toString();
    }

    /** A long value must not push the entries after it out of the name. */
    private static String bounded(String value) {
        Bytes whole = Bytes.utf8(value);
        int head = VALUE_END + Hits.HASH_BYTES;
        if (whole.length() <= head + VALUE_END) {
            return value;
        }
        int tail = whole.length() - VALUE_END;
        while ((whole.get(tail) & 0xc0) == 0x80) {
            tail++; // not within a character
        }
        return Hits.shortened(whole, head).toUtf8()
                + whole.slice(tail, whole.length() - tail).toUtf8();
    }
}
