package io.concordat.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.concordat.cli.proof.ProofFile.NotProof;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text from an untrusted source: an object, or a refusal. */
@Tag("slow")
class ProofFileTest {
    private static final String WHOLE =
            " {\"a\":\"x\\\"\\\\\\u00e9\\n\" , \"b\":-12,\"c\":[1,{\"d\":true},[]],\n\"e\":{},\"f\":false}\n";

    @Test
    void whatIsWrittenIsRead() throws NotProof {
        JsonNode found = ProofFile.parse(WHOLE);
        assertThat(found.path("a").asText()).isEqualTo("x\"\\é\n");
        assertThat(found.path("b").asLong()).isEqualTo(-12);
        assertThat(ProofFile.parse(found.toString())).isEqualTo(found);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "1",
                "{",
                "{}{}",
                "{\"a\"}",
                "{\"a\":}",
                "{\"a\":1,}",
                "{\"a\":[1,]}",
                "{\"a\":1 \"b\":2}",
                "{\"a\":1,\"a\":1}",
                "{\"a\":01}",
                "{\"a\":--1}",
                "{\"a\":\"\u0001\"}",
                "{\"a\":\"\\x\"}",
                "{\"a\":\"\\u12g4\"}",
                "{\"a\":\"",
                "{\"a\":[[[[[[[[[[1]]]]]]]]]]}"
            })
    void whatIsNoJsonIsRefused(String text) {
        assertThatThrownBy(() -> ProofFile.parse(text)).isInstanceOf(NotProof.class);
    }

    @Test
    void randomBytesAreRejected() {
        Random random = new Random(9);
        for (int i = 0; i < 50_000; i++) {
            StringBuilder text = new StringBuilder(WHOLE);
            for (int j = 0; j < 3; j++) {
                text.setCharAt(random.nextInt(text.length()), "{}[]\",:\\u019- tfx".charAt(random.nextInt(17)));
            }
            text.setLength(random.nextInt(text.length() + 1));
            try {
                assertThat(ProofFile.parse(text.toString()).isObject()).isTrue();
            } catch (NotProof e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        }
    }
}
