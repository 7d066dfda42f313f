package io.concordat.acceptance.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Code in the manual that is no whole program is an excerpt of a test. */
class TestedExcerptsTest {
    @ParameterizedTest
    @CsvSource({
        "docs/understand/checker.md, check/OwnModelTest.java, record Maximum, '\n}\n'",
        "docs/understand/jepsen.md, run/AuctionTest.java, @RegisterExtension, ```"
    })
    void thePageShowsTheTestedLines(String page, String test, String begin, String end) {
        Path root = SourceTree.root();
        String text = SourceTree.read(root.resolve(page));
        assertThat(text).contains(begin);
        int from = text.indexOf(begin);
        assertThat(SourceTree.read(root.resolve("jepsen/src/test/java/io/concordat/jepsen/" + test)))
                .containsIgnoringWhitespaces(text.substring(from, text.indexOf(end, from)));
    }
}
