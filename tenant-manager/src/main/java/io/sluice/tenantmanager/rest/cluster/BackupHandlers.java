package io.sluice.tenantmanager.rest.cluster;

import io.sluice.archive.BackupIds;
import io.sluice.tenantmanager.backup.Backups;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.RecordBackup;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Responses;
import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests with which a client takes an online backup of the whole cluster. The client begins a backup,
 * which fixes a set of files for each Raft log. It then downloads those files piece by piece, and finishes or cancels
 * the backup, which releases them. {@link Backups} does the work.
 */
public final class BackupHandlers {
    private final ControlState state;
    private final ChangeResponder changes;
    private final Backups backups;

    public BackupHandlers(ControlState state, ChangeResponder changes, Backups backups) {
        this.state = state;
        this.changes = changes;
        this.backups = backups;
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("getBackups", request -> request.answer(200, view()));
        handlers.put("beginBackup", this::begin);
        handlers.put("getBackupChecksum", this::checksum);
        handlers.put("readBackup", this::read);
        handlers.put("finishBackup", this::finish);
        handlers.put(
                "cancelBackup",
                request -> backups.release(request.path("id")).onSuccess(done -> request.answer(200, view())));
    }

    private void begin(Request request) {
        String id = request.path("id");
        long takenMs = backups.nowMs();
        int shardCount = state.cluster().replicas().size();
        // The audit note is appended to the control log after the backed-up entries. So once it is applied, this node's
        // state has every shard that the backup names.
        backups.begin(id)
                .onFailure(failure ->
                        backups.release(id).onSuccess(done -> request.refuse(notBegun(failure.getMessage()))))
                .onSuccess(logs -> changes.run(
                        request,
                        new ControlCommand.Note("begin backup", "cluster", id),
                        done -> JsonObject.of(
                                "takenMs", takenMs, "format", state.cluster().version(), "logs", new JsonArray(logs)),
                        done -> state.cluster().replicas().size() == shardCount
                                ? null
                                : notBegun("a shard was added")));
    }

    private static Problem notBegun(@Nullable String why) {
        return Problem.unavailable("the backup cannot begin (" + why + "): try again");
    }

    private void checksum(Request request) {
        backups.checksum(source(request), request.parameter("file", ""))
                .onFailure(failure -> failed(request, failure))
                .onSuccess(sum -> request.answer(200, JsonObject.of("sha256", sum)));
    }

    private void read(Request request) {
        request.ctx().response().putHeader("Cache-Control", "no-store");
        backups.read(source(request), request.parameter("file", ""), request.longParameter("offset", 0))
                .onFailure(failure -> failed(request, failure))
                .onSuccess(bytes -> Responses.end(request.ctx(), 200, "application/octet-stream", bytes));
    }

    private static Backups.Source source(Request request) {
        return new Backups.Source(request.path("id"), request.parameter("node", ""), request.parameter("log", ""));
    }

    private static void failed(Request request, Throwable failure) {
        String detail = failure.getMessage() + "; run the backup again";
        request.refuse(
                failure instanceof Backups.StepFailed step && step.isNotFound()
                        ? Problem.notFound(detail)
                        : Problem.unavailable(detail));
    }

    private void finish(Request request) {
        JsonObject body = request.body();
        RecordBackup record = new RecordBackup(
                request.path("id"), Math.min(body.getLong("takenMs"), backups.nowMs()), body.getLong("bytes"));
        // A cluster on an older format version lacks this command, so its backup gets only an audit note.
        ControlCommand command = state.cluster().version() >= record.since()
                ? record
                : new ControlCommand.Note(record.action(), record.target(), record.id());
        backups.release(record.id()).onSuccess(released -> changes.run(request, command, done -> view()));
    }

    private JsonObject view() {
        RecordBackup last = state.lastBackup();
        return last == null
                ? new JsonObject()
                : JsonObject.of(
                        "last",
                        new JsonObject()
                                .put("id", BackupIds.inFolder(last.id()))
                                .put("branch", BackupIds.branch(last.id()))
                                .put("taken", Views.time(last.takenMs()))
                                .put("ageMs", Math.max(0, backups.nowMs() - last.takenMs()))
                                .put("bytes", last.bytes()));
    }
}
