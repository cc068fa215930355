package io.sluice.gatewaykafka.groups.members;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** Reads the topics from the metadata of the protocol type {@code consumer}, all of whose versions begin alike. */
final class SubscribedTopics {
    private SubscribedTopics() {}

    /** Which of these topics the members subscribe to. Metadata that cannot be read counts for all. */
    static Set<String> among(Set<String> topics, Collection<GroupMember> members) {
        Set<String> found = new HashSet<>();
        for (GroupMember member : members) {
            ByteBuffer in = member.profile.metadata();
            try {
                in.getShort();
                for (int left = in.getInt(); left > 0; left--) {
                    byte[] name = new byte[Short.toUnsignedInt(in.getShort())];
                    in.get(name);
                    String topic = new String(name, StandardCharsets.UTF_8);
                    if (topics.contains(topic)) {
                        found.add(topic);
                    }
                }
            } catch (BufferUnderflowException e) {
                return topics;
            }
        }
        return found;
    }
}
