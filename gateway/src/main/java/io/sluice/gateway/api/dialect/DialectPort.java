package io.sluice.gateway.api.dialect;

import io.sluice.protocol.frame.Frame;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Where clients of a {@link Dialect} connect: a TCP port of their own, and the WebSocket {@code /ws/NAME}.
 *
 * @param port 0 for any free one
 * @param dialects makes one for each connection, given a way to send frames to its client; called on any event loop
 */
public record DialectPort(String name, int port, Function<Consumer<Frame>, Dialect> dialects) {}
