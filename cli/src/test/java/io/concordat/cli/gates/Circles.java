package io.concordat.cli.gates;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Groups of source files of which each needs all others: Tarjan's strongly connected components. */
final class Circles {
    private final Map<String, TreeSet<String>> uses;
    private final Map<String, Integer> order = new HashMap<>();
    private final Map<String, Integer> lowest = new HashMap<>();
    private final Deque<String> open = new ArrayDeque<>();
    private final List<TreeSet<String>> found = new ArrayList<>();

    private Circles(Map<String, TreeSet<String>> uses) {
        this.uses = uses;
    }

    /** Largest first; each sorted by name. A nested class counts as its file. */
    static List<TreeSet<String>> of(Iterable<JavaClass> classes) {
        Map<String, TreeSet<String>> uses = new TreeMap<>();
        for (JavaClass type : classes) {
            TreeSet<String> needed = uses.computeIfAbsent(file(type), f -> new TreeSet<>());
            type.getDirectDependenciesFromSelf().forEach(d -> needed.add(file(d.getTargetClass())));
        }
        Circles circles = new Circles(uses);
        uses.keySet().forEach(file -> {
            if (!circles.order.containsKey(file)) {
                circles.visit(file);
            }
        });
        circles.found.sort((a, b) -> b.size() - a.size());
        return circles.found;
    }

    static String file(JavaClass type) {
        return type.getName().replaceAll("[$\\[;].*", "");
    }

    private void visit(String file) {
        int number = order.size();
        order.put(file, number);
        lowest.put(file, number);
        open.push(file);
        for (String used : uses.get(file)) {
            if (uses.containsKey(used)) {
                if (!order.containsKey(used)) {
                    visit(used);
                    lowest.merge(file, lowest.get(used), Math::min);
                } else if (open.contains(used)) {
                    lowest.merge(file, order.get(used), Math::min);
                }
            }
        }
        if (lowest.get(file) == number) {
            TreeSet<String> circle = new TreeSet<>();
            String member;
            do {
                member = open.pop();
                circle.add(member);
            } while (!member.equals(file));
            found.add(circle);
        }
    }
}
