package io.sluice.log.raft;

import com.google.protobuf.ByteString;
import io.sluice.log.api.LogConfiguration;
import io.sluice.log.api.LogMember;
import io.sluice.log.raft.ReplicaFile.Stage;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The query and the response with which nodes form and join a log's Raft group. The query asks how far the peer's
 * replica has progressed in joining (its {@link Stage}), and may ask the leader to admit the sender. Each message is
 * encoded as a version byte, followed by its fields in order.
 */
final class MemberMessage {
    private static final int VERSION = 1;
    private static final int MAX_MEMBERS = 1000;

    private MemberMessage() {}

    /**
     * Asks a peer for the stage of its replica, and optionally asks to join the log.
     *
     * @param node the sender; {@link io.sluice.log.rpc.PeerCalls} transmits it, so that it can be compared with the
     *     certificate
     * @param incarnation the incarnation under which the sender asks to join, or 0 if it does not ask to join
     * @param lastIndex the last entry that the sender has
     */
    record Question(String log, String node, int incarnation, long lastIndex) {
        ByteString encode() {
            return written(out -> {
                out.writeUTF(log);
                out.writeInt(incarnation);
                out.writeLong(lastIndex);
            });
        }

        static Question decode(String asker, ByteString bytes) {
            return read(bytes, in -> new Question(in.readUTF(), asker, in.readInt(), in.readLong()));
        }
    }

    /**
     * A peer's response to a {@link Question}.
     *
     * @param stage the stage of the peer's own replica
     * @param verdict the result of the request to join; {@link Verdict#NOT_LEADER} from every peer but the leader
     * @param why the reason of a refusal; with {@link Verdict#NOT_LEADER}, the leader as {@code id=host:port}, or empty
     * @param members the current members if the peer leads, or else none
     */
    record Answer(Stage stage, Verdict verdict, String why, LogConfiguration members) {
        ByteString encode() {
            return written(out -> {
                out.writeByte(stage.ordinal());
                out.writeByte(verdict.ordinal());
                out.writeUTF(why);
                writeMembers(out, members.voters());
                writeMembers(out, members.learners());
            });
        }

        static Answer decode(ByteString bytes) {
            return read(
                    bytes,
                    in -> new Answer(
                            Stage.values()[in.readByte()],
                            Verdict.values()[in.readByte()],
                            in.readUTF(),
                            new LogConfiguration(readMembers(in), readMembers(in))));
        }
    }

    /** The result of a request to join. */
    enum Verdict {
        NOT_LEADER,
        /** A step of the admission is running, or waits for the replica to catch up. The replica must ask again. */
        WAIT,
        REFUSED,
        JOINED
    }

    private static void writeMembers(DataOutputStream out, List<LogMember> members) throws IOException {
        out.writeInt(members.size());
        for (LogMember member : members) {
            out.writeUTF(member.node());
            out.writeInt(member.incarnation());
        }
    }

    private static List<LogMember> readMembers(DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > MAX_MEMBERS) {
            throw new IOException(count + " members");
        }
        List<LogMember> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(new LogMember(in.readUTF(), in.readInt()));
        }
        return members;
    }

    private static ByteString written(Writer fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            fields.write(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteString.copyFrom(bytes.toByteArray());
    }

    private static <T> T read(ByteString bytes, Reader<T> fields) {
        try (DataInputStream in = new DataInputStream(bytes.newInput())) {
            int version = in.readByte();
            if (version != VERSION) {
                throw new IOException("version " + version + "; known is " + VERSION);
            }
            return fields.read(in);
        } catch (IOException | ArrayIndexOutOfBoundsException e) {
            throw new IllegalArgumentException("malformed query or response about members: " + e.getMessage(), e);
        }
    }

    private interface Writer {
        void write(DataOutputStream out) throws IOException;
    }

    private interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }
}
