package io.concordat.net.internal.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.net.TestCluster;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.net.wire.HelloWire;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HelloTest {
    private static final Bytes CLUSTER = TestCluster.CLUSTER;
    private static final SortedMap<String, String> AGREED = TestCluster.AGREED;
    private static final Hello FULL = new Hello(
            1,
            1,
            CLUSTER,
            ConnectionRole.PEER,
            3,
            4,
            Lane.BULK,
            5,
            new PeerHello(new SignedStart(7, -6, Bytes.wrap(new byte[64])), new SignedStart(8, -9, Bytes.EMPTY)),
            AGREED,
            Bytes.wrap(new byte[32]),
            9,
            Bytes.fromHex("0a000001"),
            "0.15.0");

    @Test
    void decodingReturnsWhatWasEncoded() throws MalformedException {
        assertThat(Hello.decode(FULL.toFrame())).isEqualTo(FULL);
        assertThat(FULL.mismatch(CLUSTER, AGREED)).isNull();
        RejectReason refusal = new RejectReason(ErrorCode.BUSY, "later");
        assertThat(RejectReason.decode(refusal.toFrame().header())).isEqualTo(refusal);
    }

    @Test
    void anAbsentFieldIsNeverADefault() throws Exception {
        HelloWire.Hello full = HelloWire.Hello.parseFrom(FULL.toFrame().header().toArray());
        assertThat(mismatch(full.toBuilder().clearCluster())).isEqualTo(ErrorCode.WRONG_CLUSTER);
        assertThat(mismatch(full.toBuilder().clearConfiguration())).isEqualTo(ErrorCode.WRONG_CONFIGURATION);
        assertThat(mismatch(full.toBuilder().clearMinVersion().clearMaxVersion()))
                .isEqualTo(ErrorCode.WRONG_VERSION);
        assertThat(mismatch(full.toBuilder().clearMaxVersion())).isEqualTo(ErrorCode.WRONG_VERSION);
        assertThatThrownBy(() -> mismatch(full.toBuilder().putConfiguration("a\nb", "c")))
                .isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> mismatch(full.toBuilder().putConfiguration("a", "c".repeat(65))))
                .isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> mismatch(full.toBuilder().clearRole())).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> mismatch(full.toBuilder().clearLane())).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> mismatch(full.toBuilder().setLane(4))).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> mismatch(full.toBuilder().setRole(-1))).isInstanceOf(MalformedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {Hello.MACHINES, Hello.ENGINE})
    void F01_nodesThatExecuteALogDifferentlyRefuseEachOther(String key) throws Exception {
        TreeMap<String, String> next = new TreeMap<>(AGREED);
        next.put(key, "2");
        HelloWire.Hello.Builder old = HelloWire.Hello.parseFrom(
                        FULL.toFrame().header().toArray())
                .toBuilder()
                .putConfiguration(key, "1");
        assertThat(Hello.decode(frame(old)).mismatch(CLUSTER, next))
                .hasToString("WRONG_CONFIGURATION: " + key + " differs: 2 at node 4, 1 at node 3");
        assertThat(Hello.decode(frame(old.setToNode(0))).mismatch(CLUSTER, AGREED))
                .as("a node answers a client, which does not know the versions")
                .isNull();
    }

    /** The simulator has no handshakes. Like its adversary, this test finds the fields by their definitions. */
    @Test
    void anyValueOfAnyFieldIsReadOrRejected() throws Exception {
        HelloWire.Hello full = HelloWire.Hello.parseFrom(FULL.toFrame().header().toArray());
        for (FieldDescriptor field : HelloWire.Hello.getDescriptor().getFields()) {
            List<?> values =
                    switch (field.getJavaType()) {
                        case INT -> List.of(0, 1, 2, 4, -1, Integer.MAX_VALUE, Integer.MIN_VALUE);
                        case LONG -> List.of(0L, 1L, -1L, Long.MAX_VALUE, Long.MIN_VALUE);
                        case BYTE_STRING ->
                            Stream.of(0, 1, 15, 33, 63, 65)
                                    .map(n -> ByteString.copyFrom(new byte[n]))
                                    .toList();
                        case STRING -> List.of("", "0", "\n", "9".repeat(65));
                        case MESSAGE ->
                            List.of(
                                    List.of(),
                                    List.of(full.toBuilder()
                                            .newBuilderForField(field)
                                            .build()));
                        default -> throw new AssertionError("no values for " + field);
                    };
            for (Object value : values) {
                Throwable thrown =
                        catchThrowable(() -> Hello.decode(frame(full.toBuilder().setField(field, value)))
                                .mismatch(CLUSTER, AGREED));
                assertThat(thrown == null || thrown instanceof MalformedException)
                        .as("%s = %s: %s", field, value, thrown)
                        .isTrue();
            }
        }
    }

    @Test
    void theReleaseMayBeMissingButNotMalformed() throws Exception {
        HelloWire.Hello full = HelloWire.Hello.parseFrom(FULL.toFrame().header().toArray());
        assertThat(mismatch(full.toBuilder().clearRelease())).isNull();
        assertThat(mismatch(full.toBuilder().setRelease("7.0.0-rc1"))).isNull();
        assertThatThrownBy(() -> mismatch(full.toBuilder().setRelease("0.15\nERROR")))
                .isInstanceOf(MalformedException.class);
    }

    @Test
    void versionsMustOverlap() throws Exception {
        HelloWire.Hello full = HelloWire.Hello.parseFrom(FULL.toFrame().header().toArray());
        assertThat(mismatch(full.toBuilder().setMinVersion(2).setMaxVersion(9))).isEqualTo(ErrorCode.WRONG_VERSION);
        assertThat(Hello.decode(frame(full.toBuilder().setMaxVersion(9))).mismatch(CLUSTER, AGREED))
                .isNull();
    }

    @Test
    void aRejectReasonCannotForgeLogLines() throws MalformedException {
        RejectReason forged = new RejectReason(ErrorCode.BUSY, "x\r\n2026 ERROR all is lost\u001b[2J".repeat(100));
        String decoded = RejectReason.decode(forged.toFrame().header()).message();
        assertThat(decoded).doesNotContain("\n", "\r", "\u001b").hasSizeLessThanOrEqualTo(256);
    }

    @Test
    void mutatedHellosAreRefusedOrUnderstood() {
        Random random = new Random(7);
        byte[] valid = FULL.toFrame().header().toArray();
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = random.nextInt(5) == 0 ? new byte[random.nextInt(64)] : valid.clone();
            if (bytes.length != valid.length) {
                random.nextBytes(bytes);
            }
            for (int i = 1 + random.nextInt(4); i > 0 && bytes.length > 0; i--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            Bytes header =
                    Bytes.wrap(bytes, 0, random.nextInt(3) == 0 ? random.nextInt(bytes.length + 1) : bytes.length);
            try {
                assertThat(Hello.decode(Frame.of(Frame.Kind.HELLO, 0, header, Bytes.EMPTY)))
                        .isNotNull();
                assertThat(RejectReason.decode(header)).isNotNull();
            } catch (MalformedException expected) {
                assertThat(expected.getMessage()).isNotEmpty();
            }
        }
    }

    private static ErrorCode mismatch(HelloWire.Hello.Builder wire) throws MalformedException {
        RejectReason refusal = Hello.decode(frame(wire)).mismatch(CLUSTER, AGREED);
        return refusal == null ? null : refusal.code();
    }

    private static Frame frame(HelloWire.Hello.Builder wire) {
        return Frame.of(Frame.Kind.HELLO, 0, Bytes.wrap(wire.build().toByteArray()), Bytes.EMPTY);
    }
}
