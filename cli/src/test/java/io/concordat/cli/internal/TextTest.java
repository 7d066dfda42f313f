package io.concordat.cli.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextTest {
    @ParameterizedTest
    @CsvSource({"UTF-8,US-ASCII", "UTF-8,ISO-8859-1", "ISO-8859-1,ISO-8859-1", "GBK,GBK"})
    void aNameIsTheSameUnderEveryLocale(Charset typed, Charset locale) {
        assertThat(Arguments.decode(Bytes.wrap("büro".getBytes(typed)), locale)).isEqualTo("büro");
    }

    @Test
    void aLabelIsNoMarkup() {
        assertThat(PlainText.mermaid("<b>#amp;\"\nü")).isEqualTo("#60;b#62;#35;amp#59;#quot;#92;nü");
    }
}
