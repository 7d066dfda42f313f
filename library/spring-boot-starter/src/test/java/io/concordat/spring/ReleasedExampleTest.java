package io.concordat.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A frozen copy of the last release's example, without its web controller. */
@Tag("slow")
class ReleasedExampleTest {
    private static final String FROZEN = "../../checks/release/programs-0.15/spring-boot/";

    @Test
    void itStillCompiles(@TempDir Path classes) {
        String[] arguments = {
            "-d", classes.toString(), "-proc:none", FROZEN + "Tickets.java", FROZEN + "TicketApplication.java"
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
    }
}
