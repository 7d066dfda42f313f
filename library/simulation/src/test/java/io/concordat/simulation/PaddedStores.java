package io.concordat.simulation;

import io.concordat.api.StateMachine;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A {@link PaddedStore} for each group of each member, on disks with limited room for transfers. */
final class PaddedStores implements CrowdedCluster.Hosting {
    private final long bytes;
    private final Map<List<Integer>, PaddedStore> stores = new HashMap<>();
    /** How many pieces of a store fit on a disk. */
    int room = Integer.MAX_VALUE;

    /** Without any, no log is kept for an absent member, so it has to fetch the store. */
    long freeBytes;

    PaddedStores(long bytes) {
        this.bytes = bytes;
    }

    PaddedStore of(int node, int group) {
        return stores.computeIfAbsent(List.of(node, group), same -> new PaddedStore(bytes));
    }

    void wipe(int node) {
        stores.keySet().removeIf(key -> key.get(0) == node);
    }

    int streams() {
        return stores.values().stream().mapToInt(store -> store.streams).sum();
    }

    @Override
    public StateMachine machine(int node, int group, StateMachine usual) {
        return of(node, group).machine();
    }

    @Override
    public Disk disk(int node, Disk usual) {
        return proxy(Disk.class, (method, args) -> {
            Object result = method.getName().equals("freeBytes") ? freeBytes : method.invoke(usual, args);
            return result instanceof SnapshotFolder folder ? limited(folder) : result;
        });
    }

    private SnapshotFolder limited(SnapshotFolder folder) {
        return proxy(SnapshotFolder.class, (method, args) -> {
            if (method.getName().equals("write")
                    && folder.list().stream()
                                    .filter(name -> name.startsWith("incoming-"))
                                    .count()
                            >= room) {
                throw new IOException("free space is below disk.reserve");
            }
            return method.invoke(folder, args);
        });
    }

    private interface Call {
        Object run(Method method, Object[] args) throws IOException, ReflectiveOperationException;
    }

    private static <T> T proxy(Class<T> type, Call call) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            try {
                return call.run(method, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }
}
