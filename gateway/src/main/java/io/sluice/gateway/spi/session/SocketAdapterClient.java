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

/** An {@link AdapterClient} that has a socket, and cuts its bytes into frames. <em>Confined to:</em> its event loop. */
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

    /** Begins to read. */
    public final void start() {
        start(input);
    }

    /** The same for a client whose messages are not bytes for {@link #input} yet. The receiver passes them on. */
    protected final void start(WireReceiver receiver) {
        wire.open(core, receiver);
        wire.outflow().whenWritable(this::writable);
    }

    /** Counts work in the tenant's turn that the size of a request does not show. */
    public final void worked(int bytes) {
        if (work == null) {
            work = gateway.services.inputScheduler().share(wire.memory());
        }
        work.admitAnyway();
        work.served(0, bytes);
    }

    /** Unlike {@link #close}, it must not wait for the client to read. */
    @Override
    public abstract void abort();

    /** The client takes data again. An adapter that holds output back goes on with it, and calls this too. */
    protected void writable() {
        core.writable();
    }
}
