package io.sluice.tenantmanager.rest.identity;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.control.command.IdentityCommand;
import io.sluice.tenantmanager.control.identity.OperatorRole;
import io.sluice.tenantmanager.control.identity.OperatorToken;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.GeneratedSecrets;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Handles the requests that list and create named operators, and that rotate and revoke their tokens. A <em>named
 * operator</em> is an account for the admin API with its own role and expiring bearer token, as an alternative to the
 * shared admin token.
 */
final class OperatorTokenHandlers {
    private static final long DEFAULT_VALID_MS = TimeUnit.DAYS.toMillis(90);
    private static final long DEFAULT_OLD_VALID_MS = TimeUnit.HOURS.toMillis(1);

    private final ControlState state;
    private final ChangeResponder changes;
    private final ClusterKeys clusterKeys;
    private final KeyMaterial material = new KeyMaterial();

    OperatorTokenHandlers(ControlState state, ChangeResponder changes, ClusterKeys clusterKeys) {
        this.clusterKeys = clusterKeys;
        this.state = state;
        this.changes = changes;
    }

    void list(Request request) {
        request.answer(
                200,
                JsonObject.of(
                        "operators", Views.array(state.identities().operators().keySet(), this::view)));
    }

    void make(Request request) {
        JsonObject body = request.body();
        KeyMaterial.HashedSecret made = new GeneratedSecrets(request, clusterKeys, material)
                .make(KeyMaterial.Kind.OPERATOR_TOKEN, body.getString("name"));
        var command = new IdentityCommand.AddOperator(
                body.getString("name"),
                OperatorRole.of(body.getString("role")),
                made.hash(),
                body.getLong("validMs", DEFAULT_VALID_MS));
        run(request, command, command.name(), made);
    }

    void rotate(Request request) {
        JsonObject body = Objects.requireNonNullElseGet(request.body(), JsonObject::new);
        GeneratedSecrets generator = new GeneratedSecrets(request, clusterKeys, material);
        KeyMaterial.HashedSecret made = generator.make(KeyMaterial.Kind.OPERATOR_TOKEN, request.path("operator"));
        var command = new IdentityCommand.RotateOperator(
                request.path("operator"),
                made.hash(),
                body.getLong("validMs", DEFAULT_VALID_MS),
                body.getLong("oldValidMs", DEFAULT_OLD_VALID_MS));
        if (command.oldValidMs() == 0 && request.caller().name().equals(command.name())) {
            generator.endsCredential();
        }
        run(request, command, command.name(), made);
    }

    /**
     * Runs the command, and responds with the token. Until the cluster enables {@code REPEATED_OPERATOR_TOKENS}, the
     * control shard would treat a retry as a new request. So if the operator already has this token, no command is
     * appended to the Raft log.
     */
    private void run(Request request, IdentityCommand command, String name, KeyMaterial.HashedSecret made) {
        if (!state.has(FormatFeature.REPEATED_OPERATOR_TOKENS)
                && state.identities().hasToken(name, made.hash())) {
            changes.unchanged(request, 200, view(name).put("token", made.key()));
        } else {
            changes.run(request, command, done -> view(name).put("token", made.key()));
        }
    }

    void revoke(Request request) {
        changes.run(request, new IdentityCommand.RevokeOperator(request.path("operator")), done -> new JsonObject());
    }

    private JsonObject view(String name) {
        JsonObject view = JsonObject.of("name", name);
        OperatorToken token = state.identities().operators().get(name);
        if (token == null) {
            return view;
        }
        view.put("role", token.role().label())
                .put("created", Views.time(token.createdMs()))
                .put("expires", Views.time(token.secret().endsMs()));
        return token.old() == null
                ? view
                : view.put("oldTokenEnds", Views.time(token.old().endsMs()));
    }
}
