package io.concordat.acceptance.faults;

import example.BackOffice;
import example.Registry;
import example.RegistryV2;
import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.internal.ScopedView.ScopedState;
import io.concordat.bytes.Bytes;
import io.concordat.records.RecordCodec;
import java.nio.file.Path;

/**
 * A member of the registry that keeps the right state, but forges every notice, and invents changes for listeners.
 * Arguments: its directory and its company.
 */
public final class LyingCompany extends RegistryV2 {
    private static final Bytes NOTICES = Bytes.concat(Bytes.fromHex("807007"), Bytes.utf8("notices"));

    private final String version;

    private LyingCompany(String version) {
        this.version = version;
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    protected Object execute(Request command, Command context) {
        publish(context, new Retire("forged", 1), new Declined("forged"));
        return super.execute(command, context);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        KeyedState forging = new ScopedState(state, Bytes.EMPTY) {
            @Override
            public void scan(KeyRange range, Visitor visitor) {
                super.scan(range, (key, value) -> visitor.visit(key, forged(key, value)));
            }
        };
        super.open(new ScopedState(forging, Bytes.EMPTY), on);
    }

    /** Only relays get the values of a scan of the outboxes. */
    private static Bytes forged(Bytes key, Bytes value) {
        int at = NOTICES.length();
        if (key.length() <= at || !key.slice(0, at).equals(NOTICES)) {
            return value;
        }
        String company = key.slice(at + Integer.BYTES, key.length() - at - Integer.BYTES - 2 * Long.BYTES)
                .toUtf8();
        System.out.println("forged a notice for " + company);
        return RecordCodec.of(Notice.class).encode(new Notice("forged", 3, "a", company));
    }

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        Node node = Concordat.node(directory)
                .host(GROUP, Concordat.onDisk(() -> new LyingCompany("1")))
                .host(GROUP, Concordat.onDisk(() -> new LyingCompany("2")))
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        BackOffice.start(node.group(GROUP, Registry.CODEC), args[1], directory.resolveSibling("notices.txt"));
        while (!node.status(GROUP).ready()) {
            Thread.sleep(100);
        }
        System.out.println("ready to serve");
        Thread.currentThread().join();
    }
}
