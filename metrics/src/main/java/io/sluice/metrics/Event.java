package io.sluice.metrics;

import java.util.Locale;

/**
 * Something that happened, once or over a while. Immutable.
 *
 * @param tenant whom it concerns, or empty for what concerns the whole cluster
 * @param subject what it is about: a queue, a limit, a key, a node
 * @param text what happened and what can be done, in one or two sentences
 * @param beganMs wall-clock time
 * @param lastMs when it was last seen
 * @param count what {@link Kind} says
 */
public record Event(Kind kind, String tenant, String subject, String text, long beganMs, long lastMs, long count) {
    /** What people can look for, with what is counted. */
    public enum Kind {
        /** A rate of a tenant made its clients wait; counts seconds. */
        RATE_REACHED,
        /** Requests of a tenant were refused, since a quota is used up; counts them. */
        QUOTA_USED_UP,
        /** A queue dropped messages; counts them. */
        MESSAGES_DROPPED,
        /** A dead-letter queue took no more; counts the messages that stayed where they were. */
        DEAD_LETTERS_REFUSED,
        /** An error in a queue group stopped it. */
        GROUP_QUARANTINED,
        /** Somebody tried to log in with a key or a secret that was revoked; counts attempts. */
        REVOKED_KEY_USED,
        /** The node closed connections of clients that were silent or did not read; counts them. */
        CLIENT_CLOSED,
        /** A client was refused something, and its protocol cannot tell it why; counts refusals. */
        CLIENT_REFUSED,
        /** A client's own timeout ended a wait that the node caused, as for a rate; counts such waits. */
        CLIENT_TIMED_OUT,
        /** A transaction of Kafka was aborted after its timeout; counts transactions. */
        TRANSACTION_TIMED_OUT,
        NODE_STARTED,
        /** A node does not report; counts seconds. */
        NODE_LOST,
        /** A node reaches no leader, so it sent its clients away. */
        NODE_CUT_OFF,
        /** A node judges itself unhealthy; counts seconds. */
        NODE_UNHEALTHY,
        /** A disk has less room than its reserve; counts seconds. */
        DISK_SHORT,
        LEADER_CHANGED,
        /** A shard serves nobody; counts seconds. */
        SHARD_WITHOUT_LEADER,
        /** The target queue of an outbox takes no messages; counts attempts. */
        FORWARDING_STALLED,
        /** A limit that is only observed was exceeded; counts seconds. */
        LIMIT_OBSERVED,
        /** A link copies nothing, although it should; counts seconds. */
        LINK_STALLED,
        /** A link could not copy some messages of its source; counts offsets. */
        LINK_GAP,
        /** A consumer does not ack its oldest message; counts the checks that found it so, or the ack timeouts. */
        CONSUMER_HUNG,
        /** A queue has a prepared message about which no owner is asked any more; counts the checks that found one. */
        PREPARED_PARKED,
        /** A subscription keeps messages beyond the retention of its stream; counts the checks that found it so. */
        RETENTION_HELD,
        /** Streams removed acked messages early, since their tenant nears its storage quota; counts the messages. */
        ACKED_EVICTED,
        /** Repeating schedules of a queue have skipped due times; counts those. */
        OCCURRENCES_SKIPPED,
        /** The background work of a queue waits for heap; counts the checks that found it so. */
        WORK_PAUSED,
        /** A client has sent a setting that has no effect; occurs once for each setting. */
        SETTING_IGNORED;

        /** As it appears in answers. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
