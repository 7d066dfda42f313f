package io.concordat.acceptance.incidents;

import io.concordat.Concordat;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.node.RocksDbStores;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;

/** Hosts the {@link Shop} in the heap and on disk. Its store stalls once the cluster's directory has a file "stall". */
public final class ShopMember {
    private ShopMember() {}

    /** Takes the cluster's directory and the member's number. Runs until it is killed. */
    public static void main(String[] args) throws Exception {
        RocksDbStores stores = new RocksDbStores(Path.of(args[0], "stores-" + args[1]));
        Node node = Concordat.node(Path.of(args[0], "node-" + args[1]))
                .host("shop", Shop::new)
                .host("warehouse", stores.onDisk("warehouse", Shop::new))
                .start();
        System.out.println("{\"node\":" + node.id() + "}");
        while (!Files.exists(Path.of(args[0], "stall"))) {
            Thread.sleep(100);
        }
        // Imitates a slow volume: small memtables, whose flushes pause for a second at a time.
        RocksDB rocks = databaseOf(stores.of("warehouse").state());
        rocks.setOptions(MutableColumnFamilyOptions.builder()
                .setWriteBufferSize(256 << 10)
                .build());
        while (true) {
            rocks.pauseBackgroundWork();
            Thread.sleep(1_000);
            rocks.continueBackgroundWork();
            Thread.sleep(100);
        }
    }

    private static RocksDB databaseOf(KeyedState store) throws ReflectiveOperationException {
        Object found = store;
        for (String name : List.of("database", "database", "rocks")) {
            Field field = found.getClass().getDeclaredField(name);
            field.setAccessible(true);
            found = field.get(found);
        }
        return (RocksDB) found;
    }
}
