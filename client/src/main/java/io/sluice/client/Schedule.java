package io.sluice.client;

import io.sluice.protocol.Repetition;
import io.sluice.protocol.ScheduleStatus;
import java.util.List;
import java.util.Map;

/**
 * A repeating schedule of a queue; see {@link Publisher#repeat}.
 *
 * @param queue {@code group/queue}
 * @param body the decompressed body of each occurrence
 * @param key the message key, or an empty string
 * @param storedMs when the schedule was last stored, by the server's clock
 */
public record Schedule(
        String queue,
        String id,
        Repetition repetition,
        ScheduleStatus status,
        byte[] body,
        String key,
        Map<String, String> headers,
        long storedMs) {
    /**
     * One page of a list of schedules. A page may have fewer schedules than were requested, or none, and still not be
     * the last.
     *
     * @param next the value with which to request the next page; empty after the last page
     */
    public record Page(List<Schedule> schedules, String next) {}
}
