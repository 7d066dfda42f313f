package io.concordat.stored;

import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;

/** Appends each command to a structure of its own. The stored samples were written with this machine. */
final class Notes implements StateMachine {
    private final String version;
    private Bytes text = Bytes.EMPTY;

    Notes() {
        this("1");
    }

    Notes(String version) {
        this.version = version;
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public Bytes apply(Command command) {
        text = Bytes.concat(text, command.bytes());
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Query query) {
        return text;
    }

    @Override
    public Frozen freeze() {
        Bytes frozen = text;
        return out -> out.write(frozen.toArray());
    }

    @Override
    public void restore(InputStream from) throws IOException {
        text = Bytes.wrap(from.readAllBytes());
    }
}
