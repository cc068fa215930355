package io.sluice.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages, headings, classes and tests that the manual names exist. */
final class DocumentsTest {
    private static final Path ROOT = Path.of("..", "..");

    /** Names of other products that look like classes, and that no source file uses. */
    private static final Set<String> FOREIGN = Set.of(
            "PulsarTopic",
            "CorsHandler",
            "ConnectError",
            "ReqT",
            "SecurityToken",
            "OnsChannel",
            "SignatureMethod",
            "SignatureVersion",
            "Timestamp",
            "TooManyRequests",
            "ReceiveRequestAttemptId",
            "TriggerAuthentication",
            "FileSystemResizePending",
            "ConnectionException",
            "ProbableAccessDeniedError",
            "ProbableAuthenticationError",
            "GroupIdNotFoundException",
            "InconsistentClusterIdException",
            "SoftwareNameAndVersion",
            "Net.ReadTimeout",
            "Net.WriteTimeout",
            "ProduceRequestTimeout",
            "ClientID",
            "DefaultMQAdminExt",
            "TransactionAbortableException",
            "UnknownProducerIdException",
            "WriteTimeout");

    @Test
    void linksLeadSomewhere() throws IOException {
        assertThat(new Documents(ROOT).brokenLinks()).isEmpty();
    }

    @Test
    void archivesHaveAllThatTheirPagesLinkTo() throws IOException {
        String contents = Files.readString(ROOT.resolve("build/dist.sh"))
                .split("contents=\\(")[1]
                .split("\\)")[0];
        Documents documents = new Documents(ROOT);

        assertThat(documents.linksLeaving(List.of(contents.split("\\s+")))).isEmpty();
        assertThat(documents.linksLeaving(List.of("README.md"))).contains("README.md: LICENSE");
    }

    @Test
    void namedClassesAndTestsExist() throws IOException {
        assertThat(new Documents(ROOT).unknownNames(FOREIGN)).isEmpty();
    }

    @Test
    void indexHasEveryDecision() throws IOException {
        assertThat(new Documents(ROOT).missingFrom("docs/adr/README.md"))
                .as("decisions to enter under their subject in docs/adr/README.md")
                .isEmpty();
    }

    @Test
    void findsPagesThatAnIndexLacks(@TempDir Path root) throws IOException {
        Files.writeString(root.resolve("README.md"), "[1](a.md#top) b.md");
        Files.writeString(root.resolve("a.md"), "[2](b.md)");
        Files.writeString(root.resolve("b.md"), "");

        assertThat(new Documents(root).missingFrom("README.md")).containsExactly("b.md");
    }

    @Test
    void findsBrokenLinks(@TempDir Path root) throws IOException {
        Files.writeString(root.resolve("a.md"), "# A node's log\n[1](#a-nodes-log) [2](a.md#no) [3](b.md) [4](a.md)");
        Files.writeString(root.resolve("alarms.yml"), "runbook: a.md#gone");
        Files.writeString(root.resolve("run.sh"), String.join("/", "# docs", "adr", "0001"));

        assertThat(new Documents(root).brokenLinks())
                .containsExactly("a.md: a.md#no", "a.md: b.md", "alarms.yml: a.md#gone", "run.sh: adr/0001");
    }

    @Test
    void findsUnknownNames(@TempDir Path root) throws IOException {
        Files.writeString(root.resolve("Pot.java"), "class Pot { Lid boils; } // PotTest");
        Files.writeString(root.resolve("a.md"), "`Pot.boils` `Lid` `Wok` `Pot.boil()` `old/Pot` `PotTest` `Pan`");

        assertThat(new Documents(root).unknownNames(Set.of("Wok")))
                .containsExactly("a.md: Pot.boil()", "a.md: old/Pot", "a.md: PotTest", "a.md: Pan");
    }
}
