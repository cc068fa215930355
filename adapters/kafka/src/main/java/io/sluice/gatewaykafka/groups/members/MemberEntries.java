package io.sluice.gatewaykafka.groups.members;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.PresenceState;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Stores the members of a group, so that the next coordinator continues without a rebalance.
 *
 * <p>Each member is one entry, in Base64: {@code i32 generation, u8 whole, u8 leader, text protocol, u8 static, [text
 * instanceId], text clientId, text clientHost, i32 sessionTimeoutMs, i32 rebalanceTimeoutMs, i32 count}, then
 * {@code text name, bytes metadata} for each protocol, and {@code bytes assignment}. Texts and bytes begin with an i32
 * length.
 *
 * <p>The entries may take several commands. Unless all are whole and of the head's generation, the group rebalances.
 */
final class MemberEntries {
    private static final int MAX_BYTES = 512 << 10;

    private MemberEntries() {}

    /** As much as fits: whole members, members without their opaque bytes, or none. */
    static Map<String, String> write(MemberTable table) {
        Map<String, String> whole = write(table, true);
        return whole.isEmpty() ? write(table, false) : whole;
    }

    private static Map<String, String> write(MemberTable table, boolean whole) {
        Map<String, String> entries = new LinkedHashMap<>();
        long totalBytes = 0;
        for (GroupMember member : table.all()) {
            if (whole && member.heapBytes() > PresenceState.MAX_BYTES) {
                return Map.of();
            }
            String name = StoredConsumerGroup.memberName(member.id());
            String value = encode(table, member, whole);
            int bytes = PresenceState.entryBytes(name, value);
            totalBytes += bytes;
            if (bytes > ConsumerGroupEntries.MAX_CHANGE_BYTES || totalBytes > MAX_BYTES) {
                return Map.of();
            }
            entries.put(name, value);
        }
        return entries;
    }

    private static String encode(MemberTable table, GroupMember member, boolean whole) {
        MemberProfile profile = member.profile;
        String instanceId = member.identity.instanceId();
        ByteBuffer none = ByteBuffer.allocate(0);
        ByteBuf out = Unpooled.buffer();
        out.writeInt(table.generation)
                .writeBoolean(whole)
                .writeBoolean(member.id().equals(table.leaderId));
        put(out, table.protocol);
        out.writeBoolean(instanceId != null);
        if (instanceId != null) {
            put(out, instanceId);
        }
        put(out, profile.clientId());
        put(out, profile.clientHost());
        out.writeInt(profile.sessionTimeoutMs())
                .writeInt(profile.rebalanceTimeoutMs())
                .writeInt(profile.protocols().size());
        profile.protocols().forEach((name, metadata) -> {
            put(out, name);
            put(out, whole ? metadata : none);
        });
        put(out, whole ? member.assignment : none);
        return Base64.getEncoder().encodeToString(ByteBufUtil.getBytes(out));
    }

    static MemberTable read(StoredConsumerGroup stored) {
        MemberTable table = new MemberTable();
        ConsumerGroupEntries.Head head = stored.head();
        if (head == null) {
            return table;
        }
        table.generation = head.generation();
        table.protocolType = ConsumerGroupEntries.shownType(head.protocolType());
        if (head.memberCount() == 0) {
            return table;
        }
        stored.readMembers((id, value) -> {
            ByteBuf in = Unpooled.wrappedBuffer(Base64.getDecoder().decode(value));
            if (in.readInt() == head.generation()) {
                table.add(decode(id, in, table));
            }
        });
        boolean complete =
                table.size() == head.memberCount() && table.all().stream().noneMatch(member -> member.lacksMetadata);
        if (head.memberCount() > 0) {
            table.hasUnknownOwners = !complete;
            table.phase = complete ? GroupPhase.STABLE : GroupPhase.JOINING;
        }
        return table;
    }

    private static GroupMember decode(String id, ByteBuf in, MemberTable table) {
        boolean whole = in.readBoolean();
        if (in.readBoolean()) {
            table.leaderId = id;
        }
        table.protocol = text(in);
        GroupMember member = new GroupMember(
                new MemberIdentity(id, in.readBoolean() ? text(in) : null),
                new MemberProfile(text(in), text(in), in.readInt(), in.readInt(), protocols(in)));
        member.assignment = ByteBuffer.wrap(bytes(in));
        member.lacksMetadata = !whole;
        member.inherited = true;
        return member;
    }

    private static Map<String, ByteBuffer> protocols(ByteBuf in) {
        Map<String, ByteBuffer> protocols = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            protocols.put(text(in), ByteBuffer.wrap(bytes(in)));
        }
        return protocols;
    }

    private static void put(ByteBuf out, String text) {
        put(out, StandardCharsets.UTF_8.encode(text));
    }

    private static void put(ByteBuf out, ByteBuffer bytes) {
        out.writeInt(bytes.remaining()).writeBytes(bytes.duplicate());
    }

    private static String text(ByteBuf in) {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(ByteBuf in) {
        return ByteBufUtil.getBytes(in.readSlice(in.readInt()));
    }
}
