package io.concordat.cli;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import java.util.Random;
import java.util.UUID;

/** Stores the command {@code KEY=TEXT}, and deletes with {@code KEY=}. A query is a key. */
public final class NoteBook implements StateMachine {
    public static final String CODE = " --machine notes=" + NoteBook.class.getName();

    private StateMap<String> notes;

    @Override
    public void open(KeyedState state) {
        notes = new StateMap<>(state, "notes", Codec.UTF8);
    }

    /** The key {@code fill} takes a number of notes to invent. The reply is the earlier text. */
    @Override
    public Bytes apply(Command command) {
        String[] parts = command.bytes().toUtf8().split("=", 2);
        Bytes before = Bytes.utf8(notes.getOrDefault(parts[0], ""));
        if (parts[0].equals("fill")) {
            Random random = new Random(1);
            for (int i = 0; i < Integer.parseInt(parts[1]); i++) {
                notes.put("n" + i, new UUID(random.nextLong(), random.nextLong()).toString());
            }
        } else if (parts[1].isEmpty()) {
            notes.remove(parts[0]);
        } else {
            notes.put(parts[0], parts[1]);
        }
        return before;
    }

    @Override
    public Bytes query(Query key) {
        return Bytes.utf8(notes.getOrDefault(key.bytes().toUtf8(), ""));
    }

    /** Returns the earlier text. */
    public static String write(Node node, String command) {
        return node.group("notes").submit(Bytes.utf8(command)).join().orThrow().toUtf8();
    }
}
