package io.concordat.files;

import java.util.Collection;

/** Edits between two words (Levenshtein), to suggest the right word for a wrong one. */
public final class EditDistance {
    private static final int LONGEST_WORD = 100;

    private EditDistance() {}

    /** The first of {@code known} with the fewest edits. */
    public static String nearest(String word, Collection<String> known) {
        // Whatever follows cannot change the answer by much, and a key in a file may have a megabyte.
        String begin = word.substring(0, Math.min(word.length(), LONGEST_WORD));
        String best = "";
        int least = Integer.MAX_VALUE;
        for (String candidate : known) {
            int distance = between(begin, candidate);
            if (distance < least) {
                least = distance;
                best = candidate;
            }
        }
        return best;
    }

    public static int between(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int same = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(same, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
