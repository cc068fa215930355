package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.FrameInput;
import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.WireReceiver;
import org.jspecify.annotations.Nullable;

/**
 * The base class for an {@link AdapterClient} that has a socket. It creates the client's session, its frame input and
 * its frame output. <em>Confined to:</em> the connection's event loop.
 */
public abstract class SocketAdapterClient implements AdapterClient, FrameInput.Framing {
    public final Wire wire;
    public final AdapterSession gateway;
    public final ClientConnection core;
    public final FrameInput input;
    protected final FrameOutput output;

    private InputScheduler.@Nullable Share work;

    protected SocketAdapterClient(LoopServices services, Wire wire, LinkMeters meters, LinkTraits traits) {
        this.wire = wire;
        this.output = services.output(wire, meters);
        this.gateway = new AdapterSession(services, wire, traits, this);
        this.core = gateway.core;
        this.input = services.input(wire, core, meters, this);
    }

    /** Starts reading from the socket. */
    public final void start() {
        start(input);
    }

    /**
     * Starts reading for a client whose input must be converted first. The receiver passes the result to
     * {@link #input}.
     */
    protected final void start(WireReceiver receiver) {
        wire.open(core, receiver);
        wire.outflow().whenWritable(this::writable);
    }

    /**
     * Reports CPU work that the size of a request does not reflect, such as decompression, so that it counts towards
     * the tenant's share of the event loop.
     *
     * @param bytes the size of the input that would cause as much work
     */
    public final void worked(int bytes) {
        if (work == null) {
            work = gateway.services.inputScheduler().share(wire.memory());
        }
        work.admitAnyway();
        work.served(0, bytes);
    }

    /** Closes the connection at once. Unlike {@link #close}, it must not wait for the client to read. */
    @Override
    public abstract void abort();

    /**
     * Called when the client reads its output again. An adapter that buffers output overrides this method to continue
     * writing, and must also call it.
     */
    protected void writable() {
        core.writable();
    }
}
