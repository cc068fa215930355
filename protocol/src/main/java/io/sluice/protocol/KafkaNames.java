package io.sluice.protocol;

/** The names of Kafka's topics. The queue of a topic is named by {@link MappedNames#queue}. */
public final class KafkaNames {
    public static final int MAX_TOPIC_CHARS = 249;

    /** The label that marks a queue which a client of Kafka has made or configured. */
    public static final String MARK = "kafka.topic";

    /** Begins the labels that hold configs. */
    public static final String LABEL_PREFIX = "kafka.";

    private KafkaNames() {}

    public static boolean isTopic(String name) {
        if (name.isEmpty() || name.length() > MAX_TOPIC_CHARS || name.equals(".") || name.equals("..")) {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c > 'z' || !Character.isLetterOrDigit(c) && c != '.' && c != '_' && c != '-') {
                return false;
            }
        }
        return true;
    }

    /** The name under which clients of Kafka see a stream. */
    public static String topicOf(String queue, QueueOptions options) {
        String alias = options.get(QueueOption.ALIAS);
        return isTopic(alias) ? alias : queue;
    }
}
