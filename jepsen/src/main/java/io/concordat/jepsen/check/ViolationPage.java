package io.concordat.jepsen.check;

/** Draws the window that refutes a history. An {@link Explanation} also has the earlier operations, and their lines. */
public final class ViolationPage {
    private ViolationPage() {}

    /** The title says what was checked, such as a file and a model. */
    public static String of(String title, Window<?> window) {
        return Explanation.ofWindowAlone(window).page(title);
    }

    /** Appends the drawing to another page. */
    public static void write(Window<?> window, Html page) {
        Explanation.ofWindowAlone(window).write(page);
    }
}
