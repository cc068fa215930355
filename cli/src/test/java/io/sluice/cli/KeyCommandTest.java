package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyCommandTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile String answer = "{}";
    private ScriptedAdminServer server;

    @BeforeEach
    void listen() throws IOException {
        server = new ScriptedAdminServer(request -> {
            requests.add(request);
            return answer;
        });
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    @Test
    void makesTheMissingDeviceKeysInBatches(@TempDir Path folder) throws IOException {
        Path names = Files.write(
                folder.resolve("names"),
                IntStream.range(0, 502).mapToObj(i -> "d" + i).toList());
        answer = "{\"keys\":[{\"name\":\"d3\"}],\"next\":null}";
        String line = "key create-devices acme -p publish:*/* --names " + names;

        assertThat(run(line)).isZero();
        assertThat(requests).hasSize(3);
        assertThat(requests.get(1)).contains("\"d2\",\"d4\"");
        assertThat(requests.get(2))
                .startsWith("POST /v1/tenants/acme/device-keys")
                .contains("[\"d501\"]");

        Files.writeString(names, "good\nNo Name");
        assertThat(run(line)).isEqualTo(2);
        assertThat(requests).hasSize(3);
    }

    private String printed(String line, int exitCode) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        String[] words = (line + " --server " + server.url() + " --admin-token t").split(" ");
        assertThat(Main.commandLine().setOut(out).setErr(out).execute(words))
                .as(text::toString)
                .isEqualTo(exitCode);
        return text.toString();
    }

    @Test
    void noErrorRepeatsASecretThatIsGivenByMistake(@TempDir Path folder) throws IOException {
        String secret = "Zt7Kq2mPz9xW4nBv8LcR1yHs6JdE3g00";
        for (String option : List.of("--secret-env", "--secret-file")) {
            for (String argument : List.of(secret, secret + "==", "app=" + secret)) {
                assertThat(printed("tenant put acme --key app=publish:*/* " + option + " " + argument, 2))
                        .contains(option)
                        .doesNotContain("Zt7");
            }
        }
        Path file = Files.writeString(folder.resolve("t.json"), "{\"secret\": " + secret + "}");
        assertThat(printed("tenant put acme --file " + file, 1))
                .contains("Unrecognized token")
                .doesNotContain("Zt7");
        assertThat(requests).isEmpty();
    }

    @Test
    void aConnectionWhoseSecretIsUnknownDoesNotLookLikeOneWithTheNewSecret() {
        answer = "{'connections':[{'key':'a','oldSecret':true},{'key':'b','oldSecret':false},{'key':'c'}]}"
                .replace('\'', '"');
        assertThat(printed("connection list acme", 0))
                .contains("a (old secret)", "b (new secret)")
                .doesNotContain("c (");
    }

    private int run(String line) {
        String url = server.url();
        return Main.execute((line + " --server " + url + " --admin-token t").split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "key rotate acme app                    | POST /v1/tenants/acme/keys/app/rotate"
                        + " {\"oldValidMs\":3600000}",
                "key rotate acme app --old-valid 10m    | POST /v1/tenants/acme/keys/app/rotate"
                        + " {\"oldValidMs\":600000}",
                "key rotate acme app --old-valid 0      | POST /v1/tenants/acme/keys/app/rotate {\"oldValidMs\":0}",
                "key create acme sdk -p publish:*/* --signing orders | POST /v1/tenants/acme/keys"
                        + " {\"name\":\"sdk\",\"permissions\":[\"publish:*/*\"],\"signing\":{\"group\":\"orders\"}}",
                "key revoke acme app --secret old       | DELETE /v1/tenants/acme/keys/app/secrets/old",
                "key revoke acme app --secret new       | DELETE /v1/tenants/acme/keys/app/secrets/new",
                "key revoke acme app                    | DELETE /v1/tenants/acme/keys/app",
                "key revoke acme app --made             | DELETE /v1/tenants/acme/keys/app?made=true",
                "key create acme k -p consume:*/* --valid 1m --reason x | POST /v1/tenants/acme/keys"
                        + " {\"name\":\"k\",\"permissions\":[\"consume:*/*\"],"
                        + "\"expiry\":{\"afterMs\":60000,\"reason\":\"x\"}}",
                "key list acme                          | GET /v1/tenants/acme/keys",
                "queue put acme orders/created --label team=a --label old=none | PUT"
                        + " /v1/tenants/acme/groups/orders/queues/created {\"labels\":{\"team\":\"a\",\"old\":null}}",
                "queue get acme orders/created          | GET /v1/tenants/acme/groups/orders/queues/created",
                "group move acme orders 1               | POST /v1/tenants/acme/groups/orders/move {\"shard\":1}",
                "limits set acme storageBytes=none      | PATCH /v1/tenants/acme {\"limits\":{\"storageBytes\":null}}",
                "tenant put acme --queue jobs/mail:delayMs=5,orderByKey=true | PUT"
                        + " /v1/tenants/acme?replace=false&dryRun=false"
                        + " {\"groups\":[{\"name\":\"jobs\","
                        + "\"queues\":[{\"name\":\"mail\",\"delayMs\":5,\"orderByKey\":true}]}]}"
            })
    void asksForWhatItWasTold(String line, String request) {
        assertThat(run(line)).isZero();
        assertThat(requests).containsExactly(request);
    }

    @Test
    void showsTheLimitsOfThePlanAmongThoseInForce() {
        answer = "{\"limits\":{},\"effectiveLimits\":{\"queues\":5}}";
        StringWriter out = new StringWriter();
        String url = server.url();
        int exitCode = Main.commandLine()
                .setOut(new PrintWriter(out))
                .execute("limits", "get", "acme", "--server", url, "--admin-token", "t");
        assertThat(exitCode).isZero();
        assertThat(out.toString()).contains("queues: 5");
    }

    @Test
    void refusesWhatMakesNoSenseBeforeItAsksForAnything() {
        assertThat(run("key rotate acme app --old-valid 31d")).isEqualTo(2);
        assertThat(run("key rotate acme app --old-valid 10")).isEqualTo(2);
        assertThat(run("key revoke acme app --secret both")).isEqualTo(2);
        assertThat(run("queue purge acme orders/created more --yes")).isEqualTo(2);
        assertThat(run("queue list --sort name")).isEqualTo(2);
        // As of a variable that is not set.
        assertThat(run("queue purge  orders/created --yes")).isEqualTo(2);
        assertThat(run("queue get acme orders")).isEqualTo(2);
        assertThat(run("tenant put acme --queue orders")).isEqualTo(2);
        assertThat(run("limits set acme queues")).isEqualTo(2);
        assertThat(Main.execute("publish", "orders", "order 4711")).isEqualTo(2);
        assertThat(requests).isEmpty();
    }
}
