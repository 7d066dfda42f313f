package io.concordat.cli.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/** Asks before a command destroys data. */
public final class Confirmation {
    private Confirmation() {}

    /** A script that has not piped an answer must not hang, so it gets false. */
    public static boolean given(String warning) throws IOException {
        if (!Output.terminal() && System.in.available() == 0) {
            return false;
        }
        Output.say(warning + "\nType yes to continue:");
        String answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
        return answer != null && answer.strip().matches("(?i)y|yes");
    }
}
