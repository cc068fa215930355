package io.sluice.gatewaykafka.groups.epochs;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The topics that the key of one heartbeat may consume, at one moment. */
public interface TopicCatalog {
    /** One of them. */
    record Listed(long id, String name, int partitionCount) {}

    /** Equal for keys with the same permissions, on all nodes. */
    String access();

    /** Changes when the topics may have changed. Never negative. */
    long revision();

    @Nullable
    Listed find(String name);

    Iterator<Listed> all();
}
