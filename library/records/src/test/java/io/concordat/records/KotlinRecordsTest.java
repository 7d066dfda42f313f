package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.internal.OldRevisionCall;
import io.concordat.bytes.Bytes;
import java.util.Objects;
import kotlin.jvm.internal.DefaultConstructorMarker;
import org.junit.jupiter.api.Test;

/** These records imitate the output of Kotlin's compiler. {@code kotlin-records.sh} uses the compiler itself. */
class KotlinRecordsTest {
    private static final OldRevisionCall NINE = new OldRevisionCall(9, what -> {});
    private static final Bytes OLD = RecordCodec.of(Old.class).encode(new Old("report"));

    record Old(String name) {}

    record Counted(String name, int attempts) {
        Counted(String name, int attempts, int missing, DefaultConstructorMarker marker) {
            this(name, (missing & 2) == 0 ? attempts : 3);
        }
    }

    /** {@code queue: String = "main", note: String? = "none"} */
    record Queued(String name, String queue, String note) {
        Queued {
            Objects.requireNonNull(queue);
        }

        Queued(String name, String queue, String note, int missing, DefaultConstructorMarker marker) {
            this(name, (missing & 2) == 0 ? queue : "main", (missing & 4) == 0 ? note : "none");
        }
    }

    @Test
    void aDefaultAppliesToOlderBytesFromRevisionTenOn() throws Exception {
        RecordCodec<Counted> codec = RecordCodec.of(Counted.class);

        assertThat(codec.decode(OLD).attempts()).isEqualTo(3);
        assertThat(NINE.run(() -> codec.decode(OLD)).attempts()).isZero();
        assertThat(codec.decode(codec.encode(new Counted("report", 0))).attempts())
                .isZero();
    }

    @Test
    void aStoredNullIsNeverReplacedByADefault() throws Exception {
        assertThat(RecordCodec.of(Queued.class).decode(OLD)).isEqualTo(new Queued("report", "main", null));
    }
}
