package io.sluice.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.sluice.app.tls.TestCertificates;
import io.sluice.config.ConfigLoader;
import io.sluice.config.ProcessResources;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Sign-on at a node with the variables and secrets that the chart gives its pod, on loopback. */
@Timeout(240)
class ChartSignOnIT {
    private static final String ADMIN = "even.with.dots-it-is-the-admin-token";
    private static final String CLUSTER_SECRET = "k".repeat(43);
    private static final String VALUES = "replicas=1,amqp=false,mqtt=false,clientTls.secretName=tls,"
            + "signOn.clientSecretName=okta,signOn.caSecretName=corporate,signOn.atClientPort=true";

    @TempDir
    Path dir;

    private final Map<String, Map<String, String>> secrets = new HashMap<>();
    private X509Bundle certificate;
    private HttpClient http;
    private String clients = "";
    private String operators = "";

    @BeforeEach
    void makeSecrets() throws Exception {
        Programs.require("helm", "version");
        X509Bundle ca = TestCertificates.authority(dir).ca();
        certificate = new CertificateBuilder()
                .ecp256()
                .subject("CN=host")
                .addSanIpAddress("127.0.0.1")
                .buildIssuedBy(ca);
        secrets.put(
                "tls", Map.of("tls.crt", certificate.getCertificatePEM(), "tls.key", certificate.getPrivateKeyPEM()));
        secrets.put("corporate", Map.of("ca.crt", ca.getCertificatePEM()));
        secrets.put("okta", Map.of("clientSecret", MockOkta.SECRET));
        secrets.put("sluice-admin", Map.of("token", ADMIN));
        secrets.put("sluice-cluster", Map.of("cluster.secret", CLUSTER_SECRET));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, ca.toTrustManagerFactory().getTrustManagers(), null);
        http = HttpClient.newBuilder().sslContext(tls).build();
    }

    @Test
    void aPersonSignsOnAtBothPortsAndTheAdminTokenStaysAtOne() throws Exception {
        Node node = start(VALUES);
        try (MockOkta okta = new MockOkta(certificate)) {
            assertThat(trust(okta)).contains("sign-in at");
            for (String address : List.of(clients, operators)) {
                String token = signIn(okta, address, "ann", "fresh").getString("token");
                assertThat(call("GET", address + "/v1/session", token, "")).contains("person ann@example.com", "admin");
                assertThat(call("GET", address + "/console/", "", "")).contains("<html");
            }
            assertThat(call("GET", clients + "/v1/session", ADMIN, "")).contains("404");
            assertThat(signIn(okta, clients, "ann", "used").encode()).contains("UNAUTHENTICATED", "invalid_grant");
            assertThat(signIn(okta, clients, "ann", "down").encode()).contains("UNAVAILABLE", "status 503");
            assertThat(signIn(okta, clients, "joe", "fresh").encode()).contains("another person");
            assertThat(encrypt()).contains("\"enabled\":true").doesNotContain("warnings");
        } finally {
            node.close();
        }
    }

    @Test
    void eachMistakeOfAnInstallationIsNamed() throws Exception {
        Node node = start(VALUES + ",signOn.atClientPort=false,signOn.clientSecretName=", "--cluster-secret-key=");
        try (MockOkta okta = new MockOkta(certificate)) {
            Path authorities = dir.resolve("etc/sluice/providers/ca.crt");
            String right = Files.readString(authorities);
            Files.writeString(authorities, TestCertificates.authority(dir).ca().getCertificatePEM());
            assertThat(trust(okta)).contains("admin.providerCa");
            Files.writeString(authorities, right);
            assertThat(trust(okta)).contains("sign-in at");
            assertThat(signIn(okta, operators, "ann", "fresh").encode())
                    .contains("clientSecret, which this node lacks");
            assertThat(call("GET", clients + "/v1/session", "e30.e30.AA", ""))
                    .contains("this port does not accept operators' roles");
            assertThat(encrypt()).contains("secret is in the data directory");
        } finally {
            node.close();
        }
    }

    private String encrypt() throws Exception {
        return call("PUT", operators + "/v1/encryption", ADMIN, "{\"enabled\":true}");
    }

    private String trust(MockOkta okta) throws Exception {
        JsonObject signIn = JsonObject.of("issuer", okta.url(), "clientId", "sluice")
                .put("grants", List.of(Map.of("group", "platform", "role", "admin")));
        return call(
                "PUT",
                operators + "/v1/identity",
                ADMIN,
                JsonObject.of("origins", List.of(okta.url()), "signIn", signIn).encode());
    }

    private JsonObject signIn(MockOkta okta, String address, String subject, String code) throws Exception {
        JsonObject step = JsonObject.of("redirect", address + "/console/");
        JsonObject begun = new JsonObject(call("POST", address + "/v1/sign-in", "", step.encode()));
        okta.authorize(
                subject,
                Objects.requireNonNull(new QueryStringDecoder(begun.getString("url"))
                                .parameters()
                                .get("nonce"))
                        .get(0));
        step.put("code", code).put("verifier", begun.getString("verifier"));
        return new JsonObject(call("POST", address + "/v1/sign-in", "", step.encode()));
    }

    private String call(String method, String url, String token, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
        if (!body.isEmpty()) {
            request.header("Content-Type", "application/json")
                    .method(method, HttpRequest.BodyPublishers.ofString(body));
        }
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    private Node start(String values, String... more) throws Exception {
        String yaml = Programs.output(
                "helm", "template", "sluice", "../deploy/helm", "-s", "templates/statefulset.yaml", "--set", values);
        JsonObject pod = JsonObject.mapFrom(new Load(LoadSettings.builder().build()).loadFromString(yaml))
                .getJsonObject("spec")
                .getJsonObject("template")
                .getJsonObject("spec");
        JsonObject container = objects(pod, "containers").get(0);
        mountSecrets(pod, container);
        Map<String, String> environment = environment(container);
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            operators = "https://127.0.0.1:" + free.getLocalPort();
            assertThat(environment.put("SLUICE_ADMIN_TLS_PORT", String.valueOf(free.getLocalPort())))
                    .isEqualTo("7616");
        }
        assertThat(environment.put("SLUICE_ADMIN_HOST", "127.0.0.1")).isNotEmpty();
        environment.put("SLUICE_GATEWAY_ADVERTISED_HOST", "127.0.0.1");
        environment.put("SLUICE_NODE_DATA", dir.resolve("data").toString());
        List<String> flags = new ArrayList<>(List.of(more));
        flags.addAll(List.of("--tcp-port=0", "--http-port=0", "--raft-port=0", "--admin-port=0", "--log-shards=1"));
        Node node = Node.start(new ConfigLoader().load(null, environment, flags, ProcessResources.ofHeap(512L << 20)));
        clients = new JsonObject(node.readyLine().substring("ready ".length())).getString("http");
        return node;
    }

    private void mountSecrets(JsonObject pod, JsonObject container) throws Exception {
        Map<String, String> paths = new HashMap<>();
        objects(container, "volumeMounts")
                .forEach(mount -> paths.put(mount.getString("name"), mount.getString("mountPath")));
        for (JsonObject volume : objects(pod, "volumes")) {
            String name = volume.getJsonObject("secret", new JsonObject()).getString("secretName");
            for (Map.Entry<String, String> file :
                    secrets.getOrDefault(name, Map.of()).entrySet()) {
                Path folder = Files.createDirectories(Path.of(dir + paths.get(volume.getString("name"))));
                Files.setPosixFilePermissions(
                        Files.writeString(folder.resolve(file.getKey()), file.getValue()),
                        PosixFilePermissions.fromString("rw-r-----"));
            }
        }
    }

    private Map<String, String> environment(JsonObject container) {
        Map<String, String> environment = new HashMap<>();
        for (JsonObject variable : objects(container, "env")) {
            JsonObject secret =
                    variable.getJsonObject("valueFrom", new JsonObject()).getJsonObject("secretKeyRef");
            String value = secret == null
                    ? variable.getString("value", "")
                    : secrets.getOrDefault(secret.getString("name"), Map.of())
                            .getOrDefault(secret.getString("key"), "");
            environment.put(
                    variable.getString("name"),
                    value.replace("$(POD_NAME)", "sluice-0").replace("/etc/", dir + "/etc/"));
        }
        return environment;
    }

    private static List<JsonObject> objects(JsonObject parent, String field) {
        return parent.getJsonArray(field).stream().map(JsonObject.class::cast).toList();
    }
}
