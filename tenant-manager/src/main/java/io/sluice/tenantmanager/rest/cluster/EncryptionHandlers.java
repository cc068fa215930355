package io.sluice.tenantmanager.rest.cluster;

import io.sluice.tenantmanager.api.AdminSettings;
import io.sluice.tenantmanager.control.command.EncryptionCommand;
import io.sluice.tenantmanager.control.tenants.Encryption;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.ControlService;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Handles the requests that show, enable and disable encryption at rest. */
public final class EncryptionHandlers {
    private final ControlService control;
    private final ChangeResponder changes;
    private final boolean secretBesideData;

    /**
     * @param secretBesideData whether the cluster secret is stored with the data that it encrypts, which causes a
     *     warning
     */
    public EncryptionHandlers(ControlService control, ChangeResponder changes, boolean secretBesideData) {
        this.secretBesideData = secretBesideData;
        this.control = control;
        this.changes = changes;
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("getEncryption", this::get);
        handlers.put("putEncryption", this::put);
    }

    private void get(Request request) {
        warnOfSecret(request, control.state().encryption().enabled());
        request.answer(200, view());
    }

    private void warnOfSecret(Request request, boolean encrypts) {
        if (encrypts && secretBesideData) {
            request.warn(AdminSettings.SECRET_BESIDE_DATA);
        }
    }

    private void put(Request request) {
        boolean enabled = request.body().getBoolean("enabled");
        warnOfSecret(request, enabled);
        changes.run(
                request,
                new EncryptionCommand.SetEncryption(enabled),
                done -> new JsonObject().put("enabled", enabled));
    }

    private JsonObject view() {
        Encryption now = control.state().encryption();
        Map<String, Integer> counts = new LinkedHashMap<>();
        control.storageKeys().clusterKeyIds().forEach(id -> counts.put(id, 0));
        now.keys().values().forEach(key -> counts.merge(key.clusterKey(), 1, Integer::sum));
        JsonArray clusterKeys = new JsonArray();
        counts.forEach(
                (id, count) -> clusterKeys.add(new JsonObject().put("id", id).put("tenants", count)));
        return new JsonObject().put("enabled", now.enabled()).put("clusterKeys", clusterKeys);
    }
}
