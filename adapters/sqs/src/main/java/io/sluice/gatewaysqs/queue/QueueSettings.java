package io.sluice.gatewaysqs.queue;

/**
 * What the gateway itself does for a queue; everything else its machine does.
 *
 * @param fifo whether messages of a group keep their order, and duplicates are dropped
 * @param maxMessageBytes of body and attributes together
 * @param visibilitySeconds for messages whose receiver names no time
 * @param waitSeconds for receivers that name no time
 * @param deduplicatesContent whether equal bodies are duplicates
 * @param deduplicatesByGroup whether duplicates are looked for in the message's group only
 * @param delayMs for messages whose sender names no delay
 */
public record QueueSettings(
        boolean fifo,
        int maxMessageBytes,
        int visibilitySeconds,
        int waitSeconds,
        boolean deduplicatesContent,
        boolean deduplicatesByGroup,
        long delayMs) {}
