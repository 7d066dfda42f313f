package io.concordat.acceptance.faults;

import example.BackOffice;
import example.Registry;
import example.RegistryV2;
import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Node;
import io.concordat.api.Query;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * A member of the registry that keeps the right state, but forges every notice, and invents changes for listeners.
 * Arguments: its directory and its company.
 */
public final class LyingCompany extends RegistryV2 {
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
    protected Object answer(Request query, Query context) {
        if (query instanceof Notices notices) {
            System.out.println("forged a notice for " + notices.company());
            return new TreeMap<>(Map.of(1_000_000L, new Notice("forged", 3, "a", notices.company())));
        }
        return super.answer(query, context);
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
