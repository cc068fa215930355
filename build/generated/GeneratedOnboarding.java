import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.annotation.Nonnull;
import okhttp3.Call;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.DefaultApi;
import org.openapitools.client.model.*;

/** Manages a tenant with the generated Java client. It checks the outcome over plain HTTP. */
public final class GeneratedOnboarding {
    private static final String SERVER = System.getenv("SLUICE_SERVER");
    private static final String TOKEN = System.getenv("SLUICE_ADMIN_TOKEN");
    private static final String TENANT = "/v1/tenants/java";
    private static final long LARGE = 5_000_000_000L;

    private final HttpClient http = HttpClient.newHttpClient();
    private final String secret = UUID.randomUUID().toString();
    private final DefaultApi api;

    private GeneratedOnboarding() {
        ApiClient client = new ApiClient().setBasePath(SERVER);
        client.setBearerToken(TOKEN);
        api = new DefaultApi(client);
    }

    public static void main(String[] args) throws Exception {
        GeneratedOnboarding run = new GeneratedOnboarding();
        run.onboard();
        run.changeOneFieldOfEachObject();
        run.sendBackWhatWasRead();
        run.readEverything();
        run.readALaterRelease();
        run.delete();
        // The threads of OkHttp would keep the JVM for a minute.
        System.exit(0);
    }

    private TenantAnswer putTenant(TenantPut body, boolean dryRun) throws ApiException {
        return api.putTenant("java", body, null, dryRun, null, null, null, null, null, null);
    }

    private QueueAnswer putQueue(QueuePut body) throws ApiException {
        return api.putQueue("java", "orders", "news", body, null, null, null, null, null, null);
    }

    private void onboard() throws Exception {
        Limits limits = new Limits()
                .storageBytes(new Quota(LARGE))
                .connections(new Quota(Unlimited.UNLIMITED))
                .deliverBytesPerSecond(new Rate(Unlimited.UNLIMITED))
                .publishBytesPerSecond(new Rate(new RateWithBurst().rate(1_000_000L).burst(LARGE)));
        api.putPlan("java", new PlanPut().limits(limits), null, null, null, null, null);
        Queue news = new Queue().name("news").form("topic").ttlMs(LARGE).subscriptions(Map.of("big", "#"));
        news.selectors(Map.of("big", "total > 100")).labels(Map.of("team", "shop"));
        Queue jobs = new Queue().name("jobs").form("work");
        Queue events = new Queue().name("events").form("stream");
        TenantPut body = new TenantPut()
                .limits(limits)
                .addLimitRulesItem(
                        new LimitRule().scope("key:app").limit("publish.messagesPerSecond").value(new LimitValue(7L)))
                .addGroupsItem(new Group().name("orders").queues(List.of(news, jobs, events)))
                .addKeysItem(new KeySpec().name("app").addPermissionsItem("publish:*/*"))
                .addKeysItem(new KeySpec().name("vault").addPermissionsItem("consume:*/*").secret(secret));
        expect(true, putTenant(body, true).getPreview().getCreated());
        List<KeyView> keys = putTenant(body, false).getTenantChanged().getKeys();
        expect("app", keyOf(keys.get(0).getKey()));
        expect(null, keys.get(1).getKey());
        expect("vault", keyOf(secret));
        expect(List.of(), putTenant(body, false).getTenantChanged().getChanges());
        expect(LARGE, api.getTenant("java").getLimits().getStorageBytes().getLong());

        expect("app", keyOf(api.rotateKey("java", "app", new KeyRotation()).getKey()));
        api.revokeLogin("java", new LoginRevocation().claim("sub=ann"));
        Policy policy = new Policy().name("p").pattern("^n");
        policy.putDefinitionItem("max-length-bytes", new PolicyValue(LARGE));
        api.putPolicy("java", "orders", policy, null, null, null, null, null).getRoutingChanged();
    }

    private static String keyOf(String secret) throws ApiException {
        ApiClient client = new ApiClient().setBasePath(SERVER);
        client.setUsername("java");
        client.setPassword(secret);
        return new DefaultApi(client).getSession().getKey();
    }

    private void changeOneFieldOfEachObject() throws Exception {
        changes(TENANT, "weight", "2", () -> putTenant(new TenantPut().weight(2), false));
        changes(TENANT, "weight", "3", () -> api.patchTenant(
                "java", new TenantPatch().weight(3), null, null, null, null, null));
        changes(TENANT, "owner", "shop", () -> api.putDefinition(
                "java", new TenantPut().owner("shop"), null, null, null, null, null, null));
        changes(TENANT + "/groups/orders", "form", "topic", () -> api.putGroup(
                "java", "orders", new GroupPut().form("topic"), null, null, null, null, null, null));
        changes(TENANT + "/groups/orders/queues/news", "maxDeliveries", "9",
                () -> putQueue(new QueuePut().maxDeliveries(9L)));
        JsonObject limits = get("/v1/plans/java").getAsJsonObject("limits");
        limits.addProperty("queues", 5);
        changes("/v1/plans/java", "limits", limits.toString(), () -> api.putPlan(
                "java", new PlanPut().limits(new Limits().queues(new Quota(5L))), null, null, null, null, null));
        changes(TENANT + "/logins", "rules", "[]", () -> api.putLogins("java", new Logins(), null, null, null));
        changes("/v1/identity", "origins", "['http://127.0.0.1:1']", () -> api.putIdentity(
                api.getIdentity().addOriginsItem("http://127.0.0.1:1"), null));
        changes(TENANT + "/placement", "role", "general", () -> api.putPlacement(
                "java", new PlacementPut().role("general").pinned(false), null));
        changes("/v1/encryption", "enabled", "false", () -> api.putEncryption(
                new PutEncryptionRequest().enabled(false), null));
    }

    /** Fails unless the request gives the field that value, and leaves all other fields. */
    private void changes(String path, String field, String json, Callable<?> request) throws Exception {
        JsonObject wanted = get(path);
        wanted.add(field, JsonParser.parseString(json));
        request.call();
        JsonObject found = get(path);
        wanted.remove("changed");
        found.remove("changed");
        expect(wanted, found);
    }

    private void sendBackWhatWasRead() throws Exception {
        changes(TENANT, "weight", "4", () -> putTenant(
                TenantPut.fromJson(api.getTenant("java").toJson()).weight(4), false));
        changes(TENANT, "weight", "5", () -> putTenant(
                TenantPut.fromJson(api.getDefinition("java", true).toJson()).weight(5), false));
        changes(TENANT + "/groups/orders/queues/news", "paused", "true", () -> putQueue(
                QueuePut.fromJson(api.getQueue("java", "orders", "news").toJson()).paused(true)));
    }

    /** Calls each GET whose required parameters are known here. */
    private void readEverything() throws Exception {
        Map<String, String> queues = Map.of("listFailures", "jobs", "peekNewest", "events");
        Map<String, Method> methods = new HashMap<>();
        Arrays.stream(DefaultApi.class.getMethods()).forEach(method -> methods.put(method.getName(), method));
        int readCount = 0;
        for (Method method : methods.values()) {
            String queue = queues.getOrDefault(method.getName(), "news");
            Map<String, String> known = Map.of("tenant", "java", "plan", "java", "group", "orders", "queue", queue);
            Method builder = methods.get(method.getName() + "Call");
            Object[] arguments = Arrays.stream(method.getParameters())
                    .map(each -> each.isAnnotationPresent(Nonnull.class) ? known.get(each.getName()) : null)
                    .toArray();
            if (builder != null && isGet(builder, arguments) && !method.getName().equals("traceMessage")) {
                try {
                    Objects.requireNonNull(method.invoke(api, arguments));
                } catch (InvocationTargetException e) {
                    throw new AssertionError(method.getName() + " failed", e.getCause());
                }
                readCount++;
            }
        }
        expect(true, readCount >= 50);
        expect(List.of(), api.traceMessage("java", "orders", "news", "1", null).getEvents());
    }

    private boolean isGet(Method builder, Object[] arguments) throws IllegalAccessException {
        try {
            Call call = (Call) builder.invoke(api, Arrays.copyOf(arguments, arguments.length + 1));
            return call.request().method().equals("GET");
        } catch (InvocationTargetException lacksAPathParameter) {
            return false;
        }
    }

    private void readALaterRelease() throws Exception {
        String later = get(TENANT).toString().replace("{\"", "{\"later\":1,\"").replace("\"ready\"", "\"later\"");
        // These are maps of texts.
        later = later.replaceAll("(subscriptions|selectors|labels)\":\\{\"later\":1,", "$1\":{");
        expect("later", TenantView.fromJson(later).getGroups().get(0).getStatus());
    }

    private void delete() throws Exception {
        api.suspendTenant("java");
        api.deleteQueue("java", "orders", "news", true, null, null, null, null, null).getPreview();
        api.deleteQueue("java", "orders", "news", null, null, null, null, null, null).getQueueDeleted();
        api.revokeKey("java", "app", null, null, null, null, null, null).getKeyRevoked();
        api.deleteTenant("java", LARGE, null, null, null, null, null).getTenantDeleted();
        expect("java", api.listDeletedTenants(null, null).getTenants().get(0).getTenant());
        try {
            throw new AssertionError("it is still there: " + api.getTenant("java"));
        } catch (ApiException e) {
            expect("NOT_FOUND", Problem.fromJson(e.getResponseBody()).getCode());
        }
    }

    private JsonObject get(String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(SERVER + path))
                .header("Authorization", "Bearer " + TOKEN)
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        expect(200, response.statusCode());
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private static void expect(Object wanted, Object found) {
        if (!Objects.equals(wanted, found)) {
            throw new AssertionError("expected " + wanted + "\nbut found " + found);
        }
    }
}
