package io.concordat.cli.lock;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.Arguments;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A command and its descendants, which do not outlive this process. Without a terminal they get a session and a process
 * group of their own. With one they stay in ours, because only the foreground group may read the terminal. Descendants
 * are found by their parents, and on Linux also by their session and by a mark in their environment. Not thread-safe.
 */
final class ProcessTree implements AutoCloseable {
    private static final String MARK = "CONCORDAT_RUN";
    private static final List<String> SETSID = Stream.of("/usr/bin/setsid", "/bin/setsid")
            .filter(file -> Files.isExecutable(Path.of(file)))
            .limit(1)
            .toList();
    // Fields of /proc/PID/stat, counted after the name.
    private static final int STATE = 0;
    private static final int GROUP = 2;
    private static final int SESSION = 3;

    private final String mark = UUID.randomUUID().toString();
    private final boolean grouped = !sharesOurGroup();
    private final Set<ProcessHandle> members = new HashSet<>();
    private final Process command;
    private Watchdog watchdog;

    ProcessTree(List<Bytes> words, Map<String, String> variables) throws IOException {
        List<Bytes> all = new ArrayList<>(words);
        if (grouped) {
            all.addAll(0, List.of(Bytes.utf8(SETSID.get(0)), Bytes.utf8("--")));
        }
        Map<String, String> marked = new TreeMap<>(variables);
        // Under two locks a command has both marks.
        marked.put(MARK, (Arguments.variable(MARK) + " " + mark).strip());
        ProcessBuilder builder = ExactCommand.of(all, marked).inheritIO();
        watchdog = new Watchdog(SETSID, mark);
        try {
            command = builder.start();
        } catch (IOException e) {
            watchdog.close();
            throw e;
        }
        members.add(command.toHandle());
        watchdog.watch(targets());
    }

    /** Whether a command stays in the process group of this process. */
    static boolean sharesOurGroup() {
        try {
            Files.newInputStream(Path.of("/dev/tty")).close();
            return true;
        } catch (IOException noTerminal) {
            return SETSID.isEmpty();
        }
    }

    Process command() {
        return command;
    }

    /** Records the descendants of now, whose parents may end later. */
    void track() throws IOException {
        members.removeIf(member -> !member.isAlive());
        for (ProcessHandle member : List.copyOf(members)) {
            if (member.parent().filter(members::contains).isEmpty()) {
                member.descendants().forEach(members::add);
            }
        }
        // In a container without an init, a process that has ended may remain as a zombie.
        members.removeIf(member -> stat(member, STATE).equals("Z"));
        if (!watchdog.watch(targets())) {
            watchdog = new Watchdog(SETSID, mark);
            watchdog.watch(targets());
        }
    }

    /** Whether any of them runs. Looks at every process of the machine. */
    boolean runs() throws IOException {
        ProcessHandle.allProcesses().filter(this::belongs).forEach(members::add);
        track();
        return !members.isEmpty();
    }

    void signal(String name) throws IOException {
        if (runs()) {
            watchdog.signal(name, targets());
        }
    }

    /** What still runs is not killed at the end. */
    void leaveRunning() {
        members.clear();
        watchdog.dismiss();
    }

    /** Each process once: by its group or by itself. */
    private List<Long> targets() {
        List<Long> targets = new ArrayList<>();
        if (grouped && !members.isEmpty()) {
            targets.add(-command.pid());
        }
        members.stream().filter(member -> !ledByCommand(member, GROUP)).forEach(member -> targets.add(member.pid()));
        return targets;
    }

    private boolean belongs(ProcessHandle process) {
        return ledByCommand(process, SESSION) || read(process, "environ").contains(mark);
    }

    private boolean ledByCommand(ProcessHandle process, int field) {
        return grouped && stat(process, field).equals(Long.toString(command.pid()));
    }

    private static String stat(ProcessHandle process, int field) {
        String stat = read(process, "stat");
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        return field < fields.length ? fields[field] : "";
    }

    /** Empty if the process is gone or another user's, and on other systems than Linux. */
    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid(), file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    /** Kills all that still run. */
    @Override
    public void close() {
        watchdog.close();
        members.forEach(ProcessHandle::destroyForcibly);
    }
}
