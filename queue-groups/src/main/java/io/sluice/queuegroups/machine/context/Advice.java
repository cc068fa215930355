package io.sluice.queuegroups.machine.context;

import io.sluice.protocol.FormatFeature;

/**
 * A sentence that completes a refusal about the state of ended clients. Error texts are effects of the machine, so the
 * logs of earlier formats must replay without it.
 */
public enum Advice {
    DELETE_SESSIONS("'sluice presence delete' deletes a session, or a consumer group with its offsets"),
    DELETE_SUBSCRIPTIONS("'sluice queue delete --subscription' deletes a subscription with its messages, and"
            + " 'sluice presence delete' a session or a consumer group's offsets"),
    OUTCOME_LOST("The idle producer was evicted, or had many rejections: publish the message under a new sequence"
            + " only if a duplicate does no harm");

    private final String sentence;

    Advice(String sentence) {
        this.sentence = sentence;
    }

    public String after(String refusal, ShardContext shard) {
        return shard.has(FormatFeature.EVICTED_PRODUCERS) ? refusal + ". " + sentence : refusal;
    }
}
