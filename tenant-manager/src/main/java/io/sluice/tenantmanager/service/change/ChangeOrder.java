package io.sluice.tenantmanager.service.change;

import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.Note;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.service.forecast.Forecast;
import io.sluice.tenantmanager.service.inuse.Removal;
import io.sluice.tenantmanager.service.permission.Requester;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A requested administrative change that has not been checked or made yet. A caller builds one, and passes it to
 * {@link ChangeRequests#perform}. Only that method may call the functions that it contains, so that no change bypasses
 * the checks and the audit log.
 */
public sealed interface ChangeOrder {
    static ChangeOrder of(ControlCommand command) {
        return new Logged(command, null, false);
    }

    /**
     * Returns the order that turns a client's temporary queue into a defined one with its current options. That sets no
     * new route and affects no other queue, so most checks are skipped.
     */
    static ChangeOrder definingTemporary(ControlCommand.PutQueue local) {
        return new Logged(local, null, true);
    }

    /**
     * A change that is appended to the control log, whose state machine accepts or refuses it.
     *
     * @param atShards the work in the data shards after the command is applied; null if the {@code Reconciler} does all
     *     of it
     * @param restates whether the command only repeats a temporary queue's options; see {@link #definingTemporary}
     */
    record Logged(
            ControlCommand command,
            @Nullable BiFunction<Done, Requester, Future<ControlResult>> atShards,
            boolean restates)
            implements ChangeOrder {}

    /**
     * A change of state that only a data shard or a gateway has. The control log gets only its audit record.
     *
     * @param note the audit record
     * @param denial returns why an API key may not request the change, or null if it may
     * @param obstacle finds any other reason to refuse the change; null if there can be none
     * @param forecast finds the messages that the change would drop; null if they are not counted
     * @param act makes the change, and returns a refusal if a shard does not respond
     * @param removal searches for the clients that use what the change removes
     */
    record Direct(
            Note note,
            Function<Principal, @Nullable String> denial,
            @Nullable Function<Requester, Future<Optional<Refused>>> obstacle,
            @Nullable Function<Requester, Future<Forecast>> forecast,
            Function<Requester, Future<DirectResult>> act,
            Removal removal)
            implements ChangeOrder {
        public Direct(
                Note note,
                Function<Principal, @Nullable String> denial,
                @Nullable Function<Requester, Future<Optional<Refused>>> obstacle,
                @Nullable Function<Requester, Future<Forecast>> forecast,
                Function<Requester, Future<DirectResult>> act) {
            this(
                    note,
                    denial,
                    obstacle,
                    forecast,
                    act,
                    Removal.nothing(note.target().split(":", 2)[0]));
        }

        Direct forecasting(Function<Requester, Future<Forecast>> losses) {
            return new Direct(note, denial, obstacle, losses, act, removal);
        }

        Direct removing(Removal removed) {
            return new Direct(note, denial, obstacle, forecast, act, removed);
        }
    }

    /**
     * The result of a {@link Direct} change.
     *
     * @param recorded whether the change gets its audit record; false if it changed nothing
     * @param count the number of affected messages, if the response reports it
     */
    record DirectResult(@Nullable Refused refused, boolean recorded, long count) {
        static final DirectResult CHANGED = new DirectResult(null, /* recorded= */ true, /* count= */ 0);
        static final DirectResult UNRECORDED = new DirectResult(null, /* recorded= */ false, /* count= */ 0);

        static DirectResult of(Refused refused) {
            return new DirectResult(refused, /* recorded= */ false, /* count= */ 0);
        }

        static DirectResult messages(long count) {
            return new DirectResult(null, count > 0, count);
        }
    }
}
