package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A topic as a request names it. @param name empty if it has none @param id all zeros if it has none */
record NamedTopic(String name, UUID id) implements Comparable<NamedTopic> {
    static NamedTopic of(@Nullable String name, UUID id) {
        return new NamedTopic(Objects.requireNonNullElse(name, ""), id);
    }

    boolean hasId() {
        return !id.equals(KafkaTopic.NO_ID);
    }

    TopicLookup.Found find(TopicLookup topics, TopicAccess access) {
        return hasId() ? topics.find(id, access) : topics.find(name, access);
    }

    /** Returns the name for the response. An id does not reveal the name of a topic that the client may not see. */
    @Nullable
    String shownName(TopicLookup.Found found) {
        KafkaTopic topic = found.topic();
        if (!hasId()) {
            return name;
        }
        return topic == null ? null : topic.name();
    }

    /** Keeps a hash table fast where a client's names have equal hashes. */
    @Override
    public int compareTo(NamedTopic other) {
        return id.equals(other.id) ? name.compareTo(other.name) : id.compareTo(other.id);
    }
}
