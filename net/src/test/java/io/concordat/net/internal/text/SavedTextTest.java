package io.concordat.net.internal.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
    /** The second half of the last pair is {@link SavedText#DAMAGE}. */
    private static final String TEXT = "Bär\r\n\ufeff\ufffd\ud83c\udfff";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void onlyTheFirstMarkIsDropped(String charset) throws IOException {
        assertThat(SavedText.decode(("\ufeff" + TEXT).getBytes(Charset.forName(charset)), "f"))
                .isEqualTo(TEXT);
    }

    @Test
    void anEmptyFileIsText() throws IOException {
        assertThat(SavedText.decode(new byte[0], "f")).isEmpty();
    }

    @Test
    void aCodePageIsRefusedWithItsLineUnlessTheCallerChecksWhatItUses() throws IOException {
        byte[] saved = "a\r\n\nBär".getBytes(ISO_8859_1);

        assertThatThrownBy(() -> SavedText.decode(saved, "f")).hasMessageStartingWith("f: line 3 is not UTF-8; save");
        assertThat(SavedText.decodeAround(saved, "f").lines().map(SavedText::isDamaged))
                .containsExactly(false, false, true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "X-UTF-32LE-BOM", "X-UTF-32BE-BOM"})
    void utf16WithoutAMarkAndUtf32AreRefused(String charset) {
        assertThatThrownBy(() -> SavedText.decodeAround("a\nb".getBytes(Charset.forName(charset)), "f"))
                .hasMessageContainingAll("line 1", "byte order mark");
    }

    @Test
    void utf16ThatIsCutOffIsRefused() {
        byte[] saved = "a\nb".getBytes(UTF_16);

        assertThatThrownBy(() -> SavedText.decode(Arrays.copyOf(saved, saved.length - 1), "f"))
                .hasMessageContaining("line 2");
    }

    @Test
    void utf16MayEndWithALetterWhoseLastByteIsThatOfALineBreak() throws Exception {
        String text = "shop all # \u0a97\u0ac1\u0a9c\u0ab0\u0abe\u0aa4\u0ac0";

        assertThat(SavedText.decode(("\ufeff" + text).getBytes(StandardCharsets.UTF_16LE), "keys"))
                .isEqualTo(text);
    }
}
