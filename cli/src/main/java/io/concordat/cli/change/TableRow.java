package io.concordat.cli.change;

import io.concordat.cli.internal.CommandFailed;
import java.util.regex.Pattern;

/**
 * A row of the file of {@code client apply}, as text. No refusal repeats a whole row, because the file may be a private
 * key that was passed by mistake.
 *
 * @param number as an editor or a spreadsheet counts
 * @param lineFile empty if the row names none
 */
record TableRow(int number, String name, String rights, String lineFile) {
    /** Such as {@code #N/A}, {@code #REF!} and {@code #NAME?}. Spreadsheets translate them. */
    static final String ERROR_VALUE = "#[\u00a1\u00bf]?[\\p{Lu}\\p{Lo}][^\\p{Ll}\\s]*+";

    /** The beginning of a RIGHTS cell. */
    static final String RIGHTS = "(?i:(?:all|none)(?![^\\s,;\"])|read:|write:)";

    static final Pattern SINGLE_RIGHT = Pattern.compile("(?i)(?:read|write):");

    static CommandFailed refusal(int number, String why, String expected) {
        return CommandFailed.usage("row " + number + ": " + why, expected);
    }
}
