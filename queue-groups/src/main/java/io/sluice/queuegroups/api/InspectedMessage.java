package io.sluice.queuegroups.api;

import io.sluice.protocol.DeadLetter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A message as somebody sees it who only looks.
 *
 * @param place where to go on with the next {@link Peek}; it says nothing else
 * @param deliveries how many times it was given out
 * @param failures how many of these failed
 * @param expiryMs 0 for never
 * @param bytes its size, at least about: neighbours that were published together share theirs out
 * @param deadLetter from where it came to this queue, null if it is no dead letter
 * @param content it in wire form; the body may be cut, and all is missing if it was not asked for
 */
public record InspectedMessage(
        long place,
        int deliveries,
        int failures,
        long publishedMs,
        long expiryMs,
        long bytes,
        @Nullable DeadLetter deadLetter,
        ByteBuffer content) {}
