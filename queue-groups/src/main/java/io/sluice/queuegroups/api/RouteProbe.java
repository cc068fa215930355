package io.sluice.queuegroups.api;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Asks where a client's message would be routed. Nothing is published.
 *
 * @param message a valid one, in wire form
 */
public record RouteProbe(long groupId, String exchange, ByteBuffer message) {
    /**
     * @param queues by the names that clients gave them
     * @param delayedBy the exchanges that would hold the message, and route it when it is due
     * @param refusal why the message would be rejected, or empty
     * @param visitCount the work that the search took
     */
    public record Result(List<String> queues, List<String> delayedBy, String refusal, int visitCount) {
        public static Result refused(String why, int visitCount) {
            return new Result(List.of(), List.of(), why, visitCount);
        }
    }
}
