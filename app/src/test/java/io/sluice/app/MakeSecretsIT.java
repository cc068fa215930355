package io.sluice.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.KeyCertOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script of the chart's job, against a stand-in for the API of Kubernetes. */
class MakeSecretsIT {
    private final Map<String, JsonObject> secrets = new ConcurrentHashMap<>();

    @Test
    void createsMissingSecretsAndKeepsThoseThatExist(@TempDir Path account) throws Exception {
        Programs.require("curl", "--version");
        Programs.require("openssl", "version");
        X509Bundle own = new CertificateBuilder()
                .ecp256()
                .subject("CN=api")
                .addSanIpAddress("127.0.0.1")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(account.resolve("ca.crt"), own.getCertificatePEM());
        Files.writeString(account.resolve("namespace"), "queues");
        Files.writeString(account.resolve("token"), "right");
        Vertx vertx = Vertx.vertx();
        try {
            HttpServerOptions tls = new HttpServerOptions()
                    .setSsl(true)
                    .setKeyCertOptions(KeyCertOptions.wrap(own.toKeyManagerFactory()));
            int port = vertx.createHttpServer(tls)
                    .requestHandler(this::answer)
                    .listen(0, "127.0.0.1")
                    .await()
                    .actualPort();
            ProcessBuilder job =
                    new ProcessBuilder("bash", "../deploy/make-secrets.sh", account.toString(), "a=x", "b=y");
            job.environment().put("KUBERNETES_SERVICE_HOST", "127.0.0.1");
            job.environment().put("KUBERNETES_SERVICE_PORT", String.valueOf(port));

            assertThat(Programs.output(job, 0)).isEqualTo("created secret a\ncreated secret b\n");
            assertThat(secrets.remove("b").getString("y"))
                    .hasSize(64)
                    .isNotEqualTo(secrets.get("a").getString("x"));
            assertThat(Programs.output(job, 0)).isEqualTo("kept secret a\ncreated secret b\n");
            Files.writeString(account.resolve("token"), "wrong");
            assertThat(Programs.output(job, 1)).contains("answered 403 for secret a");
        } finally {
            vertx.close().await();
        }
    }

    private void answer(HttpServerRequest request) {
        request.body()
                .onSuccess(body -> request.response()
                        .setStatusCode(create(request, body.toJsonObject()))
                        .end());
    }

    private int create(HttpServerRequest request, JsonObject secret) {
        String asked = request.method() + " " + request.path() + " " + request.getHeader("Authorization");
        if (!asked.equals("POST /api/v1/namespaces/queues/secrets Bearer right")) {
            return 403;
        }
        String name = secret.getJsonObject("metadata").getString("name");
        return secrets.putIfAbsent(name, secret.getJsonObject("stringData")) == null ? 201 : 409;
    }
}
