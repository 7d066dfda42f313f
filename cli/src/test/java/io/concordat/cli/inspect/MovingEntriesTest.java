package io.concordat.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.store.StoreEntries;
import io.concordat.machine.internal.DiskMove;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MovingEntriesTest {
    private static final Bytes MACHINE = Bytes.fromHex("01");
    private static final Bytes VOID = Bytes.concat(Bytes.fromHex("0180"), Bytes.utf8("disk.concordat/v"));

    @Test
    void theStoreHidesTheHeapUnlessItsEntryIsVoid() throws IOException {
        ByteWriter store = new ByteWriter(64);
        Stream.of("b", "c", "d", "e").forEach(key -> store.u8(1).u32(1).u32(0).raw(Bytes.utf8(key)));
        MovingEntries.Heap heap = entries -> {
            Stream.of("a", "b", "c").forEach(key -> entries.visit(Bytes.concat(MACHINE, Bytes.utf8(key)), Bytes.EMPTY));
            Stream.of("c", "d").forEach(key -> entries.visit(Bytes.concat(VOID, Bytes.utf8(key)), Bytes.EMPTY));
        };
        List<String> seen = new ArrayList<>();

        new MovingEntries(
                        heap,
                        new StoreEntries(
                                new ByteArrayInputStream(store.toBytes().toArray())))
                .each((key, value, inStore) -> {
                    if (!DiskMove.isOwn(key)) {
                        seen.add(key.toUtf8() + (inStore ? " stored" : ""));
                    }
                });

        assertThat(seen).containsExactly("a", "b stored", "c", "e stored");
    }
}
