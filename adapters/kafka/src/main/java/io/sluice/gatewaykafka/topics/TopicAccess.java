package io.sluice.gatewaykafka.topics;

/** What a request does with a topic. */
public enum TopicAccess {
    PUBLISH,
    CONSUME,
    MANAGE,
    /** Each of the three permissions allows it. */
    DESCRIBE
}
