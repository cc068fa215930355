package io.sluice.gatewaykafka.groups.members;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Reads the topics from the metadata of the protocol type {@code consumer}, all of whose versions begin alike. */
public final class SubscribedTopics {
    private SubscribedTopics() {}

    /**
     * Passes each name on, leaves the buffer behind the last one, and returns the version of the metadata.
     *
     * @throws IndexOutOfBoundsException if the metadata end too early
     */
    public static int read(ByteBuf in, Consumer<String> reader) {
        int version = in.readShort();
        for (int left = in.readInt(); left > 0; left--) {
            reader.accept(readName(in));
        }
        return version;
    }

    /**
     * Reads a list of partitions by topic, as subscriptions and assignments have it.
     *
     * @throws IndexOutOfBoundsException if the list ends too early
     */
    public static Map<String, List<Integer>> readPartitions(ByteBuf in) {
        Map<String, List<Integer>> topics = new HashMap<>();
        for (int topicsLeft = in.readInt(); topicsLeft > 0; topicsLeft--) {
            List<Integer> indexes = topics.computeIfAbsent(readName(in), absent -> new ArrayList<>());
            for (int left = in.readInt(); left > 0; left--) {
                indexes.add(in.readInt());
            }
        }
        return topics;
    }

    private static String readName(ByteBuf in) {
        return in.readSlice(in.readUnsignedShort()).toString(StandardCharsets.UTF_8);
    }

    /** Which of these topics the members subscribe to. Metadata that cannot be read counts for all. */
    static Set<String> among(Set<String> topics, Collection<GroupMember> members) {
        Set<String> found = new HashSet<>();
        for (GroupMember member : members) {
            try {
                read(Unpooled.wrappedBuffer(member.profile.metadata()), topic -> {
                    if (topics.contains(topic)) {
                        found.add(topic);
                    }
                });
            } catch (IndexOutOfBoundsException malformed) {
                return topics;
            }
        }
        return found;
    }
}
