package io.sluice.gateway.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * During a storm of connections, finds the accepted sockets that present a wrong API key. They are closed at once,
 * because thousands of them on an event loop would delay clients with a valid key for seconds.
 *
 * <p><em>Confined to:</em> the event loop that accepts.
 */
final class StormFilter {
    /** More sockets in one second are a storm. */
    static final int CALM_PER_SECOND = 200;

    private static final long SECOND_NS = 1_000_000_000;

    private final ByteBuffer scratch = ByteBuffer.allocateDirect(FirstRequest.KEY_LOGIN_BYTES);
    private final Reader reader;
    private final Directory directory;
    private final LongSupplier nowNs;
    private final Runnable refused;
    private long second;
    private int acceptedCount;

    /** Reads what has arrived at a socket that is on no event loop, without waiting. */
    interface Reader {
        ByteBuffer read(Channel client, ByteBuffer into) throws IOException;
    }

    /** @param refused counts a wrong key */
    StormFilter(Reader reader, Directory directory, LongSupplier nowNs, Runnable refused) {
        this.reader = reader;
        this.directory = directory;
        this.nowNs = nowNs;
        this.refused = refused;
    }

    /** Returns whether to close the socket. If not, the bytes that were read are left for {@link FirstRequest}. */
    boolean drops(Channel client) {

        long now = Math.floorDiv(nowNs.getAsLong(), SECOND_NS);
        acceptedCount = now == second ? acceptedCount + 1 : 1;
        second = now;
        try {
            return acceptedCount > CALM_PER_SECOND && readsWrongKey(client);
        } catch (IOException reset) {
            return true;
        }
    }

    private boolean readsWrongKey(Channel client) throws IOException {
        ByteBuf first = Unpooled.copiedBuffer(reader.read(client, scratch));
        if (!first.isReadable()) {
            return false;
        }
        Credential.Key key = FirstRequest.keyIn(first);
        if (key != null && !key.isToken() && directory.tenantOf(key) == 0) {
            refused.run();
            return true;
        }
        client.attr(FirstRequest.READ_EARLY).set(first);
        return false;
    }
}
