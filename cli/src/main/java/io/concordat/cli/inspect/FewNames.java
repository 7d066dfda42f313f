package io.concordat.cli.inspect;

import java.util.LinkedHashSet;
import java.util.Set;

/** The first few of any number of names, for a note. */
final class FewNames {
    private static final int MOST = 10;

    private final Set<String> names = new LinkedHashSet<>();

    void add(String name) {
        if (!names.contains(name)) {
            names.add(names.size() < MOST ? name : "…");
        }
    }

    @Override
    public String toString() {
        return String.join(", ", names);
    }
}
