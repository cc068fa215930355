package io.sluice.client;

import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import java.util.function.Consumer;

/** The callbacks for the response to a request, and for its refusal. Neither is called if the connection ends first. */
record PendingRequest(Consumer<Frame> answered, Consumer<Failure> refused) {}
