package io.sluice.mixed.run;

import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;

/** One of a run's two tenants, with the secrets that answers have shown. It need not exist. */
public final class Tenant {
    private final String name;
    private final Map<String, Login> logins = new HashMap<>();

    public Tenant(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    public String path() {
        return "/v1/tenants/" + name;
    }

    public Login login(String key) {
        return logins.getOrDefault(key, new Login(name, "none", "none"));
    }

    /** Notes the secrets of the keys that a request has made or rotated. */
    public void learn(JsonObject answer) {
        if (answer.getValue("key") instanceof String secret && answer.getValue("name") instanceof String key) {
            String id = answer.getJsonObject("signing", new JsonObject()).getString("accessKeyId", "none");
            logins.put(key, new Login(name, secret, id));
        }
        Reply.rows(answer, "keys").forEach(this::learn);
    }
}
