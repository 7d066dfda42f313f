package io.concordat.acceptance.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The planted bugs run rarely, so every build checks that they still fit the sources. */
class BugFilesTest {
    private final Checkout checkout = new Checkout(Path.of("../.."));
    private final List<Bug> bugs = checkout.bugs();

    BugFilesTest() throws IOException {}

    @Test
    void everyBugAppliesAndNamesTestsThatExist() {
        List<String> problems = new ArrayList<>();
        for (Bug bug : bugs) {
            try {
                bug.applyTo(checkout);
                bug.testsIn(checkout);
            } catch (IllegalArgumentException e) {
                problems.add(bug.id() + " in " + bug.module() + ": " + e.getMessage());
            }
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void noIdIsUsedTwice() {
        Set<String> seen = new HashSet<>();
        assertThat(bugs)
                .isNotEmpty()
                .extracting(Bug::id)
                .filteredOn(id -> !seen.add(id))
                .isEmpty();
    }
}
