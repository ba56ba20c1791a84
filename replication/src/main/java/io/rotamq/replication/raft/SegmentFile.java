package io.rotamq.replication.raft;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * A segment of Ratis' log: a header, then entries as length, protobuf and CRC-32C, then zeros.
 * Ratis cuts a segment off at its first bad entry, whether a crash tore that or the disk damaged
 * it; this tells the two apart, and changes nothing.
 *
 * @param end the last index; {@link #OPEN} in the segment that is being written
 */
record SegmentFile(Path file, long start, long end) {
    static final long OPEN = -1;

    private static final Pattern NAME =
            Pattern.compile("log_(?:(\\d{1,18})-(\\d{1,18})|inprogress_(\\d{1,18}))");
    private static final byte[] HEADER = "RaftLog1".getBytes(US_ASCII);

    /** The unit that a disk writes whole or not at all. */
    private static final int SECTOR = 512;

    private static final int CRC32C_POLYNOMIAL = 0x82f63b78;

    /** In the order of the log. */
    static List<SegmentFile> list(Path directory) throws IOException {
        List<SegmentFile> segments = new ArrayList<>();
        for (Path file : DurableFiles.list(directory)) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (name.matches()) {
                boolean open = name.group(3) != null;
                segments.add(
                        new SegmentFile(
                                file,
                                Long.parseLong(name.group(open ? 3 : 1)),
                                open ? OPEN : Long.parseLong(name.group(2))));
            }
        }
        segments.sort(Comparator.comparingLong(SegmentFile::start));
        return segments;
    }

    /**
     * Visits the intact entries.
     *
     * @return whether an incomplete write follows them
     * @throws DamageException if anything else does, or entries are missing
     */
    boolean read(Consumer<LogEntryProto> visitor) throws IOException {
        return read(Files.readAllBytes(file), visitor);
    }

    boolean read(byte[] bytes, Consumer<LogEntryProto> visitor) throws DamageException {
        int at = Arrays.mismatch(HEADER, Arrays.copyOf(bytes, HEADER.length));
        if (at >= 0) {
            if (end != OPEN || contentEnd(bytes) > at) {
                throw new DamageException(file, "has a damaged header");
            }
            return false;
        }
        at = HEADER.length;
        long index = start;
        for (Entry entry = entryAt(bytes, at); entry != null; entry = entryAt(bytes, at)) {
            if (entry.content().getIndex() != index) {
                throw new DamageException(file, "lacks entry " + index);
            }
            visitor.accept(entry.content());
            index++;
            at = entry.end();
        }
        boolean more = contentEnd(bytes) > at;
        if (end == OPEN ? more && !isTorn(bytes, at) : more || index != end + 1) {
            throw new DamageException(file, "is damaged at byte " + at + ", in entry " + index);
        }
        return more;
    }

    private record Entry(LogEntryProto content, int end) {}

    private static @Nullable Entry entryAt(byte[] bytes, int at) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(bytes, at, bytes.length - at);
            int length = in.readRawVarint32();
            int body = at + in.getTotalBytesRead();
            if (length <= 0 || length > bytes.length - body - Integer.BYTES) {
                return null;
            }
            CRC32C checksum = new CRC32C();
            checksum.update(bytes, at, body + length - at);
            return (int) checksum.getValue() == ByteBuffer.wrap(bytes).getInt(body + length)
                    ? new Entry(
                            LogEntryProto.parser().parseFrom(bytes, body, length),
                            body + length + Integer.BYTES)
                    : null;
        } catch (IOException malformed) {
            return null;
        }
    }

    /** An interrupted write leaves the file's end, or the zeros that were there, in an entry. */
    private static boolean isTorn(byte[] bytes, int at) {
        if (isZero(bytes, at, sectorEnd(at + 1))) {
            return true;
        }
        long declaredEnd;
        try {
            CodedInputStream in = CodedInputStream.newInstance(bytes, at, bytes.length - at);
            long length = Integer.toUnsignedLong(in.readRawVarint32());
            declaredEnd = at + in.getTotalBytesRead() + length + Integer.BYTES;
        } catch (IOException cutOff) {
            return bytes.length - at < Integer.BYTES;
        }
        if (hasWrongLength(bytes, at)) {
            return false;
        }
        if (declaredEnd > bytes.length || contentEnd(bytes) <= declaredEnd - Integer.BYTES) {
            return true;
        }
        // A power cut can also keep later sectors of a write and lose earlier ones.
        for (int sector = sectorEnd(at); sector < declaredEnd; sector += SECTOR) {
            if (isZero(bytes, sector, sector + SECTOR)) {
                return !isRepairedByOneBit(bytes, at, (int) declaredEnd - Integer.BYTES);
            }
        }
        return false;
    }

    /** A length that grew makes a whole entry look cut off; its fields tell where it ends. */
    private static boolean hasWrongLength(byte[] bytes, int at) {
        for (int width = 1; width <= Integer.BYTES && at + width < bytes.length; width++) {
            int length = lengthOfFields(bytes, at + width);
            if (length > 0 && CodedOutputStream.computeUInt32SizeNoTag(length) == width) {
                byte[] repaired = Arrays.copyOfRange(bytes, at, bytes.length);
                for (int i = 0; i < width; i++) {
                    repaired[i] =
                            (byte) (((length >> (7 * i)) & 0x7f) | (i < width - 1 ? 0x80 : 0));
                }
                if (entryAt(repaired, 0) != null) {
                    return true;
                }
            }
        }
        return false;
    }

    /** An entry has numbers, then one nested message; 0 if these bytes do not. */
    private static int lengthOfFields(byte[] bytes, int at) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(bytes, at, bytes.length - at);
            for (int tag = in.readTag(); tag != 0 && in.skipField(tag); tag = in.readTag()) {
                if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                    return in.getTotalBytesRead();
                }
            }
            return 0;
        } catch (IOException malformed) {
            return 0;
        }
    }

    /**
     * Zeros may be a message's own. A CRC is linear, so the difference between the stored and the
     * computed one shows whether a single bit has changed.
     */
    private static boolean isRepairedByOneBit(byte[] bytes, int from, int to) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, from, to - from);
        int difference = (int) checksum.getValue() ^ ByteBuffer.wrap(bytes).getInt(to);
        int ofOneBit = 1;
        for (long bit = 0; bit < (long) Byte.SIZE * (to - from); bit++) {
            ofOneBit = (ofOneBit >>> 1) ^ ((ofOneBit & 1) * CRC32C_POLYNOMIAL);
            if (ofOneBit == difference) {
                return true;
            }
        }
        return Integer.bitCount(difference) == 1;
    }

    private static int sectorEnd(int position) {
        return Math.ceilDiv(position, SECTOR) * SECTOR;
    }

    private static boolean isZero(byte[] bytes, int from, int to) {
        for (int i = from; i < Math.min(to, bytes.length); i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** The position after the last byte that is not zero. */
    private static int contentEnd(byte[] bytes) {
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }
}
