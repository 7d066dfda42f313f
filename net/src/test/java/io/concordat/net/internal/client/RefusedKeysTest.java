package io.concordat.net.internal.client;

import static io.concordat.net.internal.client.RefusedKeys.PATIENCE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import org.junit.jupiter.api.Test;

class RefusedKeysTest {
    private static final Bytes KEY = Bytes.utf8("key");

    private final RefusedKeys refused = new RefusedKeys();

    @Test
    void aRefusalLastsOnlyOnceTheSameKeyComesBackMuchLater() {
        assertThat(refused.lasts(KEY, -5)).isFalse();
        assertThat(refused.lasts(KEY, PATIENCE_NANOS / 2)).isFalse();
        assertThat(refused.lasts(Bytes.utf8("other"), PATIENCE_NANOS)).isFalse();
        assertThat(refused.lasts(KEY, PATIENCE_NANOS)).isTrue();
    }

    @Test
    void strangersCannotFillTheMemory() {
        refused.lasts(KEY, 0);
        for (int stranger = 0; stranger < RefusedKeys.MOST_KEYS; stranger++) {
            refused.lasts(Bytes.utf8("stranger " + stranger), 0);
        }

        assertThat(refused.lasts(KEY, PATIENCE_NANOS)).isFalse();
    }
}
