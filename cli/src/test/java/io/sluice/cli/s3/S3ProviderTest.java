package io.sluice.cli.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.archive.BackupStore;
import io.sluice.cli.Main;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class S3ProviderTest {
    private final MockBucket bucket = new MockBucket();

    @AfterEach
    void stop() {
        bucket.close();
    }

    private BackupStore open(String url, String style) throws IOException {
        return new S3Provider()
                .open(
                        url,
                        Map.of(
                                "AWS_ENDPOINT_URL",
                                bucket.url("127.0.0.1"),
                                "AWS_ACCESS_KEY_ID",
                                "id",
                                "AWS_SECRET_ACCESS_KEY",
                                "secret",
                                S3Provider.ADDRESSING,
                                style));
    }

    @Test
    void aStoreThatRefusesThePathIsAnsweredWithTheSetting() throws IOException {
        bucket.refusal = "PathStyleDomainForbidden";
        try (BackupStore store = open("s3://vault/a", "")) {
            assertThatThrownBy(() -> store.list("")).hasMessageContaining("AWS_S3_ADDRESSING_STYLE=virtual");
        }
        assertThat(bucket.requests).singleElement().asString().contains("/vault?");
        assertThatThrownBy(() -> open("s3://vault", "virtual")).hasMessageContaining("not an IP address");
        assertThatThrownBy(() -> open("s3://vault", "dns")).hasMessageContaining("give path, virtual or auto");
    }

    @ParameterizedTest
    @CsvSource({
        "Enabled, <Filter/>, '', false",
        "Enabled, <Filter><Prefix>a/</Prefix></Filter>, '', false",
        "Enabled, <Prefix>b/</Prefix>, '', true",
        "Enabled, <Filter><Tag><Key>k</Key><Value>v</Value></Tag></Filter>, '', true",
        "Enabled, <Filter/>, <NewerNoncurrentVersions>2</NewerNoncurrentVersions>, true",
        "Enabled, <Filter><ObjectSizeLessThan>9</ObjectSizeLessThan></Filter>, '', true",
        "Disabled, <Filter/>, '', true"
    })
    void versionsStayUnlessARuleExpiresThoseOfTheBackups(String status, String filter, String newer, boolean kept)
            throws IOException {
        bucket.objectHeaders.put("x-amz-version-id", "v1");
        bucket.bodies.put("lifecycle", """
                <LifecycleConfiguration><Rule><Status>%s</Status>%s<NoncurrentVersionExpiration>
                <NoncurrentDays>7</NoncurrentDays>%s</NoncurrentVersionExpiration></Rule></LifecycleConfiguration>
                """.formatted(status, filter, newer));
        try (BackupStore store = open("s3://vault/a", "path")) {
            assertThat(store.keepsDeletedFiles()).isEqualTo(kept);
        }
    }

    @Test
    void aKeyThatMayNotReadTheSettingsLearnsThemFromAnObject() throws IOException {
        try (BackupStore store = open("s3://vault/a", "auto")) {
            assertThat(store.keepsDeletedFiles()).isFalse();
            assertThat(store.locksFiles()).isFalse();
            bucket.objectHeaders.put("x-amz-version-id", "v1");
            bucket.objectHeaders.put("x-amz-object-lock-retain-until-date", "2040-01-01T00:00:00Z");
            assertThat(store.keepsDeletedFiles()).isTrue();
            assertThat(store.locksFiles()).isTrue();
        }
    }

    /** In a JVM of its own, since the SDK reads the process's environment, and the JDK resolves host names. */
    @Test
    void aProfileWithSingleSignOnReachesABucketByItsHostName(@TempDir Path home) throws Exception {
        bucket.bodies.put("list-type", "<ListBucketResult/>");
        bucket.bodies.put("/federation/credentials", """
                {"roleCredentials": {"accessKeyId": "FROM-SSO", "secretAccessKey": "s", "sessionToken": "t",
                 "expiration": 4102444800000}}""");
        signOn(home);
        Path hosts = Files.writeString(home.resolve("hosts"), "127.0.0.1 vault.store.test\n");
        ProcessBuilder command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-Duser.home=" + home,
                        Main.class.getName(),
                        "backup",
                        "s3://vault/a",
                        "--list")
                .redirectErrorStream(true);
        command.environment().clear();
        command.environment()
                .putAll(Map.of(
                        "CLASSPATH",
                        System.getProperty("java.class.path"),
                        "HOME",
                        home.toString(),
                        "AWS_PROFILE",
                        "team",
                        "AWS_EC2_METADATA_DISABLED",
                        "true",
                        "AWS_ENDPOINT_URL",
                        bucket.url("127.0.0.1"),
                        "AWS_ENDPOINT_URL_S3",
                        bucket.url("store.test"),
                        S3Provider.ADDRESSING,
                        "virtual"));

        String said = new String(command.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(said).contains("contains no complete backup");
        assertThat(bucket.requests)
                .last()
                .asString()
                .startsWith("vault.store.test:")
                .contains("/?", "=FROM-SSO/");
    }

    private static void signOn(Path home) throws Exception {
        Path cache = Files.createDirectories(home.resolve(".aws/sso/cache"));
        Files.writeString(home.resolve(".aws/config"), """
                [profile team]
                sso_session = work
                sso_account_id = 1
                sso_role_name = backup
                [sso-session work]
                sso_region = us-east-1
                sso_start_url = http://127.0.0.1/start
                """);
        byte[] name = MessageDigest.getInstance("SHA-1").digest("work".getBytes(StandardCharsets.UTF_8));
        Files.writeString(cache.resolve(HexFormat.of().formatHex(name) + ".json"), """
                {"accessToken": "token", "expiresAt": "2100-01-01T00:00:00Z"}""");
    }
}
