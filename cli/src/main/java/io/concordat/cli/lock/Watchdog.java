package io.concordat.cli.lock;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A shell that kills a command and its descendants when this process dies. It reads a pipe, which the kernel closes at
 * every kind of death. It also sends signals: Java sends only two, and none to a process group.
 */
final class Watchdog implements AutoCloseable {
    /**
     * Stops processes, and the groups that they lead, before it looks for their children, so that none is started
     * unseen. $1 is the mark.
     */
    private static final String SCRIPT =
            """
            trap '' INT TERM HUP QUIT TSTP
            PATH=/usr/bin:/bin:$PATH
            found= stopped= rounds=0
            echo
            while read -r order targets; do
              case $order in
                watch) found=$targets ;;
                dismiss) exit ;;
                *) kill -s "$order" -- $targets ;;
              esac
            done
            while [ $((rounds += 1)) -le 100 ]; do
              before=$stopped children=
              kill -s STOP -- $found
              for pid in $found $(grep -lF "$1" /proc/[0-9]*/environ | cut -d/ -f3); do
                case "$stopped " in *" $pid "*) continue ;; esac
                kill -s STOP -- "$pid"
                kill -s STOP -- "-$pid" && stopped="$stopped -$pid"
                stopped="$stopped $pid"
                [ "$pid" -gt 0 ] && children="$children $(cat /proc/"$pid"/task/*/children || pgrep -P "$pid")"
              done
              found=$children
              [ "$stopped" = "$before" ] && break
            done
            kill -s KILL -- $stopped
            """;

    private final Process shell;

    /**
     * Returns when the shell is ready.
     *
     * @param detach the words that start a program in a session of its own, if there are any
     * @param mark a text that is in the environment of the watched processes, and of no others
     */
    Watchdog(List<String> detach, String mark) throws IOException {
        List<String> command = new ArrayList<>(detach);
        command.addAll(List.of("/bin/sh", "-c", SCRIPT, "watchdog", mark));
        shell = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (shell.getInputStream().read() < 0) {
            throw new IOException("/bin/sh cannot be run; it is needed to watch the command");
        }
    }

    /** Replaces what is killed at the end. A negative number is a process group. False if the shell is gone. */
    boolean watch(List<Long> targets) {
        return send("watch", targets);
    }

    void signal(String name, List<Long> targets) {
        send(name, targets);
    }

    /** Ends the shell and kills nothing. */
    void dismiss() {
        send("dismiss", List.of());
    }

    private boolean send(String order, List<Long> targets) {
        String line = targets.stream().map(String::valueOf).collect(Collectors.joining(" ", order + " ", "\n"));
        try {
            shell.getOutputStream().write(line.getBytes(StandardCharsets.US_ASCII));
            shell.getOutputStream().flush();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Kills what is watched, and waits for that. */
    @Override
    public void close() {
        try {
            shell.getOutputStream().close();
            shell.waitFor(5, TimeUnit.SECONDS);
        } catch (IOException e) {
            shell.destroyForcibly();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
