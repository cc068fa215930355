package io.sluice.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The AWS SDKs for Python and JavaScript, and the AWS CLI, where they are installed. */
@Timeout(180)
@ExtendWith(SluiceExtension.class)
final class OtherLanguagesIT {
    private static final Path SCRIPTS = Path.of("src", "test", "clients").toAbsolutePath();
    private static final Path TOOLS = Path.of("../../target/tools").toAbsolutePath();
    private static final int PROBE_S = 60;
    private static final int SCRIPT_S = 120;

    private static SqsAccess access;

    @BeforeAll
    static void makeKey(LocalCluster cluster) throws Exception {
        access = SqsAccess.make(cluster, "languages");
    }

    /** Debian's boto3 is older than that of pip, and speaks the Query protocol. */
    @ParameterizedTest
    @ValueSource(strings = {"python3", "/usr/bin/python3"})
    void python(String python) throws Exception {
        assumeTrue(
                succeeds(SCRIPTS, python, "-c", "import boto3"),
                "not tested: " + python + " has no boto3 (Debian: python3-boto3)");
        run(python, SCRIPTS.resolve("scenario.py"));
    }

    /** Applications do not change their SDK each month. */
    @Test
    void pythonOfTwoYearsAgo() throws Exception {
        Path python = TOOLS.resolve("conda/bin/python3");
        assumeTrue(Files.exists(python), "not tested: build/tools.sh has not installed boto3 1.35");
        run(python.toString(), SCRIPTS.resolve("scenario.py"));
    }

    @Test
    void commandLine() throws Exception {
        assumeTrue(succeeds(SCRIPTS, "aws", "--version"), "not tested: there is no AWS CLI (Debian: awscli)");
        run("sh", SCRIPTS.resolve("scenario.sh"));
    }

    @Test
    void javaScript() throws Exception {
        Path folder = TOOLS.resolve("sqs");
        assumeTrue(Files.exists(folder.resolve("installed")), "not tested: build/tools.sh has not installed the SDK");
        // Node.js looks for packages beside the script.
        Path script = folder.resolve("scenario.mjs");
        run("node", Files.write(script, Files.readAllBytes(SCRIPTS.resolve("scenario.mjs"))));
    }

    private static void run(String language, Path script) throws Exception {
        Path output = Files.createTempFile("sqs-", ".log");
        ProcessBuilder builder = new ProcessBuilder(language, script.toString());
        builder.environment()
                .putAll(Map.of(
                        "SQS_URL",
                        access.endpoint().toString(),
                        "AWS_ACCESS_KEY_ID",
                        access.accessKeyId(),
                        "AWS_SECRET_ACCESS_KEY",
                        access.secret()));
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(SCRIPT_S, TimeUnit.SECONDS)).isTrue();
            assertThat(Files.readString(output, StandardCharsets.UTF_8)).endsWith("done\n");
        } finally {
            process.destroyForcibly();
            Files.delete(output);
        }
    }

    private static boolean succeeds(Path folder, String... command) throws InterruptedException {
        try {
            Process process = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.waitFor(PROBE_S, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
