package io.concordat.engine.internal.log;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.log.Watermark.Owner;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.RecordKey;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The format of records in the key-value store. Key: group u32, kind u8, index u64, big-endian, so that one group's
 * records of one kind are neighbours. Value: CRC32C u32, version u8, group u32, kind u8, index u64, term u64, length
 * u32, hash 32, payload; the checksum covers all that follows it.
 *
 * <p>The value repeats the key, because a disk may return the intact bytes of another location.
 */
public final class RecordFormat {
    public static final int VERSION = 1;
    public static final int KEY_LENGTH = 13;
    public static final int HEADER_LENGTH = 62;

    private static final int CRC_LENGTH = 4;

    private RecordFormat() {}

    public static Bytes key(int group, RecordKind kind, long index) {
        return key(group, kind.code(), index);
    }

    /** The first key after every record of {@code kind}. */
    public static Bytes endOf(int group, RecordKind kind) {
        return key(group, kind.code() + 1, 0);
    }

    private static Bytes key(int group, int kind, long index) {
        return new ByteWriter(KEY_LENGTH).u32(group).u8(kind).u64(index).toBytes();
    }

    /** Names the record under {@code key}, for messages to an operator. */
    public static String name(Bytes key) throws MalformedException {
        ByteReader in = new ByteReader(key);
        String name = StoredRecord.name(in.u32(), kind(in.u8()), in.u64());
        in.end();
        return name;
    }

    public static Bytes encode(StoredRecord r) {
        Bytes head = new ByteWriter(HEADER_LENGTH - CRC_LENGTH)
                .u8(VERSION)
                .u32(r.group())
                .u8(r.kind().code())
                .u64(r.index())
                .u64(r.term())
                .u32(r.payload().length())
                .raw(r.hash().bytes())
                .toBytes();
        return new ByteWriter(HEADER_LENGTH + r.payload().length())
                .u32(crc(head, r.payload()))
                .raw(head)
                .raw(r.payload())
                .toBytes();
    }

    /** Decodes the record under {@code key}; the payload is a slice of {@code value}. */
    public static StoredRecord decode(Bytes key, Bytes value) throws MalformedException {
        if (value.length() < HEADER_LENGTH) {
            throw new MalformedException("a record has at least " + HEADER_LENGTH + " bytes, not " + value.length());
        }
        ByteReader in = new ByteReader(value);
        if (in.u32() != crc(value.slice(CRC_LENGTH, value.length() - CRC_LENGTH))) {
            throw new MalformedException("checksum mismatch");
        }
        int version = in.u8();
        if (version != VERSION) {
            throw new MalformedException("record version " + version + ", this build reads " + VERSION);
        }
        int group = in.u32();
        int kindCode = in.u8();
        long index = in.u64();
        if (!key.equals(key(group, kindCode, index))) {
            throw new MalformedException("misdirected: holds group " + group + " kind " + kindCode + " index " + index);
        }
        RecordKind kind = kind(kindCode);
        long term = in.u64();
        int length = in.u32();
        Hash hash = new Hash(in.raw(Hash.LENGTH));
        Bytes payload = in.raw(length);
        in.end();
        return new StoredRecord(group, kind, index, term, hash, payload);
    }

    /** The record that some bytes seem to begin with; {@code length} includes the header. */
    public record Extent(int group, RecordKind kind, long index, int length) {
        /** For messages to an operator. */
        public String name() {
            return StoredRecord.name(group, kind, index);
        }
    }

    /** The record that {@code bytes} seem to begin with, or null; for searching files whose structure is damaged. */
    public static @Nullable Extent extent(Bytes bytes, int mostPayload) {
        if (bytes.length() < HEADER_LENGTH || bytes.get(CRC_LENGTH) != VERSION) {
            return null;
        }
        ByteReader in = new ByteReader(bytes.slice(CRC_LENGTH + 1, HEADER_LENGTH - CRC_LENGTH - 1));
        try {
            int group = in.u32();
            RecordKind kind = kind(in.u8());
            long index = in.u64();
            in.u64();
            int length = in.u32();
            // A restored log begins at an index of up to 53 bits, and PBFT numbers four records for each index.
            boolean plausible = length >= 0 && length <= mostPayload && group >>> 24 == 0 && index >>> 56 == 0;
            return plausible ? new Extent(group, kind, index, HEADER_LENGTH + length) : null;
        } catch (MalformedException e) {
            return null;
        }
    }

    /** Whether {@code value}, a whole record, has the checksum it carries. */
    public static boolean intact(Bytes value) {
        try {
            return value.length() >= HEADER_LENGTH
                    && new ByteReader(value).u32() == crc(value.slice(CRC_LENGTH, value.length() - CRC_LENGTH));
        } catch (MalformedException e) {
            return false;
        }
    }

    /** Whether {@code value} is an undamaged record of a later format. */
    static boolean isNewer(Bytes value) {
        return value.length() >= HEADER_LENGTH && (value.get(CRC_LENGTH) & 0xff) > VERSION && intact(value);
    }

    /** The CRC32C of {@code parts}, one after the other. */
    public static int crc(Bytes... parts) {
        CRC32C crc = new CRC32C();
        for (Bytes part : parts) {
            crc.update(part.backingArray(), part.backingOffset(), part.length());
        }
        return (int) crc.getValue();
    }

    private static RecordKind kind(int code) throws MalformedException {
        for (RecordKind kind : RecordKind.values()) {
            if (kind.code() == code) {
                return kind;
            }
        }
        throw new MalformedException("unknown record kind " + code);
    }

    /**
     * The hard state as a record of the log. Term and vote are one record, so that no crash can pair a new term with an
     * old vote; it names its owner, so that a foreign disk is refused even when its slots are gone.
     */
    record StoredHardState(Owner owner, HardState hardState, long bootCounter) {
        StoredRecord toRecord() {
            Bytes payload = new ByteWriter(40)
                    .raw(owner.cluster())
                    .u32(owner.node())
                    .u32(hardState.vote())
                    .u64(bootCounter)
                    .toBytes();
            return new StoredRecord(owner.group(), RecordKind.HARD_STATE, 0, hardState.term(), Hash.ZERO, payload);
        }

        static StoredHardState of(StoredRecord record) throws MalformedException {
            ByteReader in = new ByteReader(record.payload());
            Owner owner = new Owner(in.raw(16), record.group(), in.u32());
            HardState hardState = new HardState(record.term(), in.u32());
            long boots = in.u64();
            in.end();
            return new StoredHardState(owner, hardState, boots);
        }
    }

    /** A record as it was found, its checksum verified. {@code hash} is a claim until the chain was checked. */
    public record StoredRecord(int group, RecordKind kind, long index, long term, Hash hash, Bytes payload) {
        RecordOp.Put toPut() {
            return new RecordOp.Put(new RecordKey(kind, index), term, hash, payload);
        }

        /** For messages to an operator. */
        public static String name(int group, RecordKind kind, long index) {
            return "group " + Integer.toUnsignedString(group) + " record " + kind + " " + index;
        }
    }
}
