package io.sluice.tenantmanager.rest.tenants;

import io.sluice.tenantmanager.transfer.Waits;
import io.sluice.vertxaccess.RequestProgress;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Presents the body of a paused HTTP request as a blocking input stream, from which the thread of an import reads the
 * archive. It reads the socket only while that thread waits for data, so a slow import slows the upload instead of
 * filling the heap.
 */
final class UploadStream extends InputStream {
    private static final int BATCH_BYTES = 64 << 10;

    private final HttpServerRequest request;
    private final Context loop;
    private ByteArrayInputStream batch = new ByteArrayInputStream(new byte[0]);
    private volatile boolean ended;

    UploadStream(HttpServerRequest request) {
        this.request = request;
        this.loop = VertxRuntime.contextOf(request);
    }

    @Override
    public int read() throws IOException {
        return filled().read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        return filled().read(into, offset, length);
    }

    private InputStream filled() throws IOException {
        if (batch.available() == 0 && !ended) {
            Future<Buffer> next = Future.future(full -> loop.runOnContext(now -> gather(full)));
            batch = new ByteArrayInputStream(Waits.on("the client", next).getBytes());
            RequestProgress.report(request.connection());
        }
        return batch;
    }

    private void gather(Promise<Buffer> full) {
        Buffer gathered = Buffer.buffer();
        if (request.response().closed()) {
            full.fail("its connection is closed");
        } else if (request.isEnded()) {
            ended = true;
            full.complete(gathered);
        } else {
            request.exceptionHandler(full::tryFail).endHandler(end -> full.tryComplete(gathered));
            request.handler(part -> {
                if (gathered.appendBuffer(part).length() >= BATCH_BYTES) {
                    request.pause();
                    full.tryComplete(gathered);
                }
            });
            request.resume();
        }
    }
}
