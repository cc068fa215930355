package io.sluice.gatewaysqs.queue;

import io.sluice.gatewaysqs.wire.Fault;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Limits for the tags of a queue. Tags are labels of the queue, see {@link QueueAttributes#isTag}. Stateless. */
public final class Tags {
    private static final int MAX_TAGS = 50;
    private static final int MAX_KEY_CHARS = 128;
    private static final int MAX_VALUE_CHARS = 256;

    private Tags() {}

    /** Why a queue with these labels cannot have the tags as well, or null. */
    public static @Nullable Fault check(String queue, Map<String, String> labels, Map<String, String> tags) {
        Set<String> names = new HashSet<>(tags.keySet());
        labels.keySet().stream().filter(QueueAttributes::isTag).forEach(names::add);
        if (names.size() > MAX_TAGS) {
            return Fault.invalid("Too many tags added for queue " + queue + ".");
        }
        for (Map.Entry<String, String> tag : tags.entrySet()) {
            if (tag.getKey().isEmpty() || tag.getKey().length() > MAX_KEY_CHARS) {
                return Fault.invalid("Tag keys must be between 1 and " + MAX_KEY_CHARS + " characters in length.");
            }
            if (tag.getValue().length() > MAX_VALUE_CHARS) {
                return Fault.invalid("Tag values must be between 0 and " + MAX_VALUE_CHARS + " characters in length.");
            }
            if (!QueueAttributes.isTag(tag.getKey())) {
                return Fault.invalid("Tags cannot begin with 'sqs.': these are reserved for the queue itself.");
            }
        }
        return null;
    }
}
