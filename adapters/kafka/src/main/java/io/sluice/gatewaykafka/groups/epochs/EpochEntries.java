package io.sluice.gatewaykafka.groups.epochs;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of an {@link EpochRoster}, from {@link FormatFeature#MEMBER_EPOCHS} on. Each member and each
 * subscription is one entry in Base64, among the member entries of the group.
 *
 * <pre>
 * "e:" ID   text subscriptionKey, text? instanceId, text clientId, text clientHost, text? rackId,
 *           i32 rebalanceTimeoutMs, text? assignor, i32 epoch, i32 previousEpoch, i32 commitEpoch, u8 paused,
 *           partitions assigned, partitions revoking;
 *           from format 6 on: u8 classic, (i32 sessionTimeoutMs, [text protocol]) if it is classic,
 *           i32 grantEpoch, [i32 otherGrantEpoch, partitions]
 * "s:" KEY  [text name], text pattern, text access, u8 resolved, [i64 topicId, i16 partitionCount]
 * </pre>
 *
 * <p>A list begins with an i32 count, and a text with an i16 length, which is -1 for null. {@code partitions} is
 * {@code [i64 topicId, u8 length, bitmap]}.
 */
final class EpochEntries {
    private static final String MEMBER = "e:";
    private static final String INTEREST = "s:";

    private EpochEntries() {}

    /**
     * Returns the entries of these members and subscriptions, each encoded on demand. Removed ones have an empty value.
     */
    static Map<String, Supplier<String>> of(
            EpochHost host, EpochRoster roster, Set<String> memberIds, Set<String> interestKeys) {
        boolean extended = host.allows(FormatFeature.GRANT_EPOCHS) || roster.classicCount > 0;
        Map<String, Supplier<String>> entries = new LinkedHashMap<>();
        for (String key : interestKeys) {
            TopicInterest interest = roster.interests.get(key);
            entries.put(StoredConsumerGroup.memberName(INTEREST + key), () -> interest == null ? "" : encode(interest));
        }
        for (String id : memberIds) {
            EpochMember member = roster.byId.get(id);
            entries.put(
                    StoredConsumerGroup.memberName(MEMBER + id),
                    () -> member == null ? "" : encode(member, roster, extended));
        }
        return entries;
    }

    /** Has no members, but unknown owners, unless the entries are complete and agree with each other. */
    static EpochRoster read(ConsumerGroupEntries.Head head, StoredConsumerGroup stored) {
        try {
            return readMembers(head, stored);
        } catch (IndexOutOfBoundsException | IllegalArgumentException classicEntry) {
            // A change of the protocol was written in part, and the id of a classic member begins like an entry.
            return unknown(head.generation());
        }
    }

    private static EpochRoster readMembers(ConsumerGroupEntries.Head head, StoredConsumerGroup stored) {
        Map<String, TopicInterest> interests = new HashMap<>();
        readEach(stored, INTEREST, (key, in) -> interests.put(key, decodeInterest(in)));
        EpochRoster found = new EpochRoster();
        found.epoch = head.generation();
        readEach(stored, MEMBER, (id, in) -> {
            TopicInterest interest = interests.get(text(in));
            EpochMember member = interest == null ? null : decodeMember(id, interest, in);
            if (member == null || found.find(member.identity) != null) {
                found.hasUnknownOwners = true;
            } else {
                found.add(member);
                readGrantEpochs(member, found, in);
                found.epoch = Math.max(found.epoch, member.epoch);
            }
        });
        int heldCount = found.all().stream()
                .mapToInt(each -> each.assigned.size() + each.revoking.size())
                .sum();
        if (!found.hasUnknownOwners && found.byId.size() == head.memberCount() && found.held.size() == heldCount) {
            found.forgetChanges();
            return found;
        }
        return unknown(found.epoch);
    }

    private static EpochRoster unknown(int epoch) {
        EpochRoster unknown = new EpochRoster();
        unknown.epoch = epoch;
        unknown.hasUnknownOwners = true;
        return unknown;
    }

    private static void readEach(StoredConsumerGroup stored, String prefix, BiConsumer<String, ByteBuf> reader) {
        stored.readMembers((name, value) -> {
            if (name.startsWith(prefix)) {
                reader.accept(
                        name.substring(prefix.length()),
                        Unpooled.wrappedBuffer(Base64.getDecoder().decode(value)));
            }
        });
    }

    private static String encode(TopicInterest interest) {
        ByteBuf out = Unpooled.buffer().writeInt(interest.names.size());
        interest.names.forEach(name -> put(out, name));
        put(out, interest.pattern);
        put(out, interest.access);
        out.writeBoolean(interest.resolved).writeInt(interest.topics.size());
        interest.topics.forEach((id, size) -> out.writeLong(id).writeShort(size));
        return Base64.getEncoder().encodeToString(ByteBufUtil.getBytes(out));
    }

    private static String encode(EpochMember member, EpochRoster roster, boolean extended) {
        MemberDetails details = member.details;
        ServerAssignor assignor = details.assignor();
        ByteBuf out = Unpooled.buffer();
        put(out, member.interest.key);
        put(out, member.identity.instanceId());
        put(out, details.clientId());
        put(out, details.clientHost());
        put(out, details.rackId());
        out.writeInt(details.rebalanceTimeoutMs());
        put(out, assignor == null ? null : assignor.kafkaName);
        out.writeInt(member.epoch)
                .writeInt(member.previousEpoch)
                .writeInt(member.commitEpoch)
                .writeBoolean(member.paused);
        putPartitions(out, member.assigned);
        putPartitions(out, member.revoking);
        if (extended) {
            putTerms(out, member.classic);
            putGrantEpochs(out, member, roster);
        }
        return Base64.getEncoder().encodeToString(ByteBufUtil.getBytes(out));
    }

    private static void putTerms(ByteBuf out, @Nullable ClassicTerms classic) {
        out.writeBoolean(classic != null);
        if (classic != null) {
            out.writeInt(classic.sessionTimeoutMs())
                    .writeInt(classic.protocols().size());
            classic.protocols().forEach(name -> put(out, name));
        }
    }

    /** The partitions of the largest grant are not listed again. */
    private static void putGrantEpochs(ByteBuf out, EpochMember member, EpochRoster roster) {
        Map<Integer, Set<AssignedPartition>> grants = Stream.concat(member.assigned.stream(), member.revoking.stream())
                .collect(Collectors.groupingBy(
                        each -> roster.held.getOrDefault(each, member.epoch), TreeMap::new, Collectors.toSet()));
        int largest = grants.entrySet().stream()
                .max(Comparator.comparingInt(grant -> grant.getValue().size()))
                .map(Map.Entry::getKey)
                .orElse(member.epoch);
        grants.remove(largest);
        out.writeInt(largest).writeInt(grants.size());
        grants.forEach((epoch, partitions) -> putPartitions(out.writeInt(epoch), partitions));
    }

    private static void readGrantEpochs(EpochMember member, EpochRoster roster, ByteBuf in) {
        if (!in.isReadable()) {
            return;
        }
        int largest = in.readInt();
        roster.hold(member.assigned, largest);
        roster.hold(member.revoking, largest);
        for (int left = in.readInt(); left > 0; left--) {
            int epoch = in.readInt();
            roster.hold(partitions(in), epoch);
        }
    }

    private static TopicInterest decodeInterest(ByteBuf in) {
        TopicInterest interest = new TopicInterest(texts(in), text(in), text(in));
        interest.resolved = in.readBoolean();
        interest.topics = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            interest.topics.put(in.readLong(), in.readUnsignedShort());
        }
        return interest;
    }

    private static EpochMember decodeMember(String id, TopicInterest interest, ByteBuf in) {
        EpochMember member = new EpochMember(
                new MemberIdentity(id, nullableText(in)),
                new MemberDetails(
                        text(in), text(in), nullableText(in), in.readInt(), ServerAssignor.find(nullableText(in))),
                interest);
        member.epoch = in.readInt();
        member.previousEpoch = in.readInt();
        member.commitEpoch = in.readInt();
        member.paused = in.readBoolean();
        member.assigned = partitions(in);
        member.revoking = partitions(in);
        member.target = member.assigned;
        if (in.isReadable() && in.readBoolean()) {
            member.classic = new ClassicTerms(in.readInt(), texts(in));
        }
        return member;
    }

    private static void putPartitions(ByteBuf out, Set<AssignedPartition> partitions) {
        Map<Long, List<Integer>> topics = AssignedPartition.byTopic(partitions);
        out.writeInt(topics.size());
        topics.forEach((id, indexes) -> {
            BitSet bits = new BitSet();
            indexes.forEach(bits::set);
            byte[] bitmap = bits.toByteArray();
            out.writeLong(id).writeByte(bitmap.length).writeBytes(bitmap);
        });
    }

    private static Set<AssignedPartition> partitions(ByteBuf in) {
        Set<AssignedPartition> partitions = new HashSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            long id = in.readLong();
            BitSet.valueOf(in.readSlice(in.readUnsignedByte()).nioBuffer()).stream()
                    .forEach(index -> partitions.add(new AssignedPartition(id, index)));
        }
        return partitions;
    }

    private static void put(ByteBuf out, @Nullable String text) {
        byte[] bytes = text == null ? new byte[0] : text.getBytes(StandardCharsets.UTF_8);
        out.writeShort(text == null ? -1 : bytes.length).writeBytes(bytes);
    }

    private static List<String> texts(ByteBuf in) {
        return Stream.generate(() -> text(in)).limit(in.readInt()).toList();
    }

    private static String text(ByteBuf in) {
        return in.readSlice(in.readUnsignedShort()).toString(StandardCharsets.UTF_8);
    }

    private static @Nullable String nullableText(ByteBuf in) {
        int length = in.readShort();
        return length < 0
                ? null
                : in.readCharSequence(length, StandardCharsets.UTF_8).toString();
    }
}
