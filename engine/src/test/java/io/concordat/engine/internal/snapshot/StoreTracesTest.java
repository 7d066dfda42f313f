package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.engine.internal.state.store.RunCounter;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreTracesTest {
    private final InMemoryFolder folder = new InMemoryFolder();
    private boolean full;
    private long counted;

    private final RunCounter runs = new RunCounter() {
        @Override
        public long last() {
            return counted;
        }

        @Override
        public void begin(long run) {
            counted = run;
        }
    };

    private StoreTraces start(String... checkpoints) throws IOException {
        SnapshotFolder filling = (SnapshotFolder) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SnapshotFolder.class}, (proxy, method, arguments) -> {
                    if (full && method.getName().startsWith("write")) {
                        throw new IOException("the disk is full");
                    }
                    try {
                        return method.invoke(folder, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        StoreTraces traces = new StoreTraces(filling, 1, 0, () -> false);
        traces.claim(List.of(checkpoints), List.of(checkpoints), runs);
        return traces;
    }

    @Test
    void aRunThatAFullDiskCouldNotNoteIsCountedWithTheNextNote() throws IOException {
        full = true;
        StoreTraces traces = start();
        assertThat(counted).isZero();

        full = false;
        traces.note(List.of("first"));
        assertThat(counted).isEqualTo(1);
    }

    @Test
    void aFullDiskRefusesACheckpointThatItCannotNote() throws IOException {
        StoreTraces traces = start();
        full = true;
        assertThatThrownBy(() -> traces.note(List.of("first"))).hasMessageContaining("full");
    }

    @Test
    void aFindingIsReportedAtEachStartUntilItsLossIsStored() throws IOException {
        start("own");
        assertThat(start("own", "real").takeNewFinding()).isTrue();

        StoreTraces again = start("own", "real");
        assertThat(again.takeNewFinding()).isTrue();
        again.lossStored();
        assertThat(counted).as("the runs that the real log would notice").isEqualTo(1);

        StoreTraces later = start("own", "real");
        assertThat(later.takeNewFinding()).isFalse();
        assertThat(later.kept()).containsExactly("own", "real");
    }

    @Test
    void theRunOfAnotherLogIsAFindingEvenWithoutACheckpoint() throws IOException {
        start();
        counted++;
        StoreTraces traces = start();
        assertThat(traces.takeNewFinding()).isTrue();
        traces.lossStored();

        assertThat(start().found()).isTrue();
    }

    @Test
    void theCheckpointsOfAnotherLogStayProtectedWhileTheirVolumeIsAway() throws IOException {
        start("own");
        assertThat(start("real").kept()).containsExactly("real");
        assertThat(start("third").kept()).containsExactly("third");

        assertThat(start("real").kept()).containsExactly("real");
    }
}
