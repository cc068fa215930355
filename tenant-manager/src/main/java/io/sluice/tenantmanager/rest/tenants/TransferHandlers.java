package io.sluice.tenantmanager.rest.tenants;

import io.sluice.protocol.Names;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.Caller;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.transfer.ImportOrder;
import io.sluice.tenantmanager.transfer.TenantTransfers;
import io.sluice.tenantmanager.transfer.TransferRefused;
import io.sluice.tenantmanager.transfer.TransferSummary;
import io.sluice.tenantmanager.transfer.Waits;
import io.sluice.vertxaccess.RequestProgress;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the requests that export a tenant to an archive file and import one, through {@link TenantTransfers}. The
 * archive is streamed as the body of a single response or request.
 */
public final class TransferHandlers {
    public static final String IMPORT = "importTenant";
    private static final Logger LOG = LoggerFactory.getLogger(TransferHandlers.class);

    private final ControlState state;
    private final TenantTransfers transfers;

    public TransferHandlers(ControlState state, TenantTransfers transfers) {
        this.state = state;
        this.transfers = transfers;
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("exportTenant", this::export);
        handlers.put(IMPORT, this::importArchive);
    }

    /**
     * Returns a handler that passes requests to the body handler {@code bodies}, except for an operator's import. An
     * archive can be larger than the heap, so that request is paused until an {@link UploadStream} reads it.
     */
    public static Handler<RoutingContext> exceptArchives(Handler<RoutingContext> bodies) {
        return ctx -> {
            HttpServerRequest request = ctx.request();
            if (!ctx.normalizedPath().matches("/v1/imports/?")
                    || !Caller.of(ctx).isOperator()) {
                bodies.handle(ctx);
                return;
            }
            request.pause();
            if ("100-continue".equalsIgnoreCase(request.getHeader("Expect"))) {
                ctx.response().writeContinue();
            }
            // Most clients read a refusal only after they have sent everything.
            ctx.addEndHandler(answered -> {
                if (!request.isEnded()) {
                    request.handler(dropped -> {}).resume();
                }
            });
            ctx.next();
        };
    }

    private void importArchive(Request request) {
        String name = request.parameter("as");
        String problem = name == null ? null : Names.problem("tenant name", name);
        if (problem != null) {
            throw Declined.invalid("as", problem);
        }
        for (String flag : List.of("dryRun", "holdExpiry")) {
            if (!request.parameter(flag, "false").matches("true|false")) {
                throw Declined.invalid(flag, "must be true or false");
            }
        }
        boolean dryRun = request.dryRun();
        transfers
                .importFrom(
                        new UploadStream(request.ctx().request()),
                        new ImportOrder(name, dryRun, request.isTrue("holdExpiry")),
                        request.requester(),
                        () -> keepAlive(request))
                .onSuccess(summary -> request.answer(dryRun ? 200 : 201, summary.toJson()))
                .onFailure(failure -> onLoop(request, () -> failed(request, failure)));
    }

    private void export(Request request) {
        TenantRecord tenant = request.tenant(state);
        transfers
                .export(
                        tenant.name(),
                        request.requester(),
                        () -> keepAlive(request),
                        summary -> download(request, summary))
                .onSuccess(summary ->
                        onLoop(request, () -> request.ctx().response().end()))
                .onFailure(failure -> onLoop(request, () -> failed(request, failure)));
    }

    private static void keepAlive(Request request) throws IOException {
        if (request.ctx().response().closed()) {
            throw new IOException("the client disconnected while the transfer waited for memory");
        }
        RequestProgress.report(request.ctx().request().connection());
    }

    private static OutputStream download(Request request, TransferSummary summary) {
        HttpServerResponse response = request.ctx().response();
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                Buffer part = Buffer.buffer(length).appendBytes(bytes, offset, length);
                Waits.on(
                        "the client",
                        Future.<Void>future(
                                sent -> onLoop(request, () -> send(part).onComplete(sent))));
                RequestProgress.report(request.ctx().request().connection());
            }

            private Future<Void> send(Buffer part) {
                if (!response.headWritten()) {
                    response.setChunked(true)
                            .putHeader("Content-Type", "application/octet-stream")
                            .putHeader("Cache-Control", "no-store")
                            .putHeader("Sluice-Summary", summary.toJson().encode());
                }
                return response.closed() ? Future.failedFuture("its connection is closed") : response.write(part);
            }
        };
    }

    private static void failed(Request request, Throwable failure) {
        HttpServerResponse response = request.ctx().response();
        if (response.headWritten() || response.closed()) {
            LOG.warn("{} was aborted: {}. Repeat the request", request.ctx().normalizedPath(), failure.getMessage());
            request.ctx().request().connection().close();
        } else if (failure instanceof TransferRefused refused) {
            request.refuse(Problem.of(refused.refused()));
        } else if (failure instanceof IOException) {
            request.refuse(Problem.invalid("", String.valueOf(failure.getMessage())));
        } else {
            request.ctx().fail(failure);
        }
    }

    private static void onLoop(Request request, Runnable task) {
        Context loop = VertxRuntime.contextOf(request.ctx().request());
        loop.runOnContext(now -> task.run());
    }
}
