package io.concordat.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class JvmWideStateTest {
    private static final Pattern CHANGES_THE_JVM = Pattern.compile(String.join(
            "|",
            "java/lang/System (set|clearProperty|exit)",
            "java/lang/Runtime (addShutdownHook|exit|halt)",
            "java/security/Security (add|insert|remove|set)",
            "java/io/File deleteOnExit",
            "(javax?|io/netty)/\\S+ setDefault",
            "io/netty/util/ResourceLeakDetector set",
            "io/micrometer/core/instrument/Metrics ",
            "sun/misc/Signal "));

    @Test
    void onlyTheMainClassOfANodeProcessChangesTheWholeJvm() throws Exception {
        assertThat(Reference.ofAllModules())
                .filteredOn(used -> CHANGES_THE_JVM
                        .matcher(used.owner() + " " + used.member())
                        .lookingAt())
                .map(Reference::user)
                .containsOnly("io/concordat/node/internal/launch/NodeMain");
    }
}
