package io.sluice.app.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.app.start.StartRefused;
import io.sluice.config.SluiceConfig.AdminSettings;
import io.sluice.tenantmanager.api.AdminTokenStatus;
import io.sluice.tenantmanager.api.ClusterKeys;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminTokenSourceTest {
    private static final String OLD = "sla_old-0123456789abcdef";
    private static final String NEW = "sla_new+0123456789/abcde=";
    private static final ClusterKeys KEYS = ClusterKeys.parse("k".repeat(43));

    @TempDir
    Path dir;

    private AdminTokenSource open(String token, String file) throws Exception {
        return AdminTokenSource.open(new AdminSettings(token, file, "", 0, "off", "false", "", 1_024, ""), dir);
    }

    private String write(String text) throws Exception {
        return Files.writeString(dir.resolve("tokens"), filled(text)).toString();
    }

    private static String filled(String text) {
        return text.replace("OLD", OLD)
                .replace("NEW", NEW)
                .replace("LONG", "x".repeat(AdminTokenFile.MAX_LENGTH + 1))
                .replace("<BOM>", "\uFEFF")
                .replace("<NBSP>", "\u00A0")
                .translateEscapes();
    }

    private static List<String> fingerprints(AdminTokenSource source) {
        return source.tokens().status(KEYS).tokens().stream()
                .map(AdminTokenStatus.Token::fingerprint)
                .toList();
    }

    @Test
    void aPodThatRestartsWhileAShortTokenIsReplacedAcceptsBoth() throws Exception {
        String secret = "# rotation\nshort\n" + NEW + "\n";
        try (AdminTokenSource source = open(secret, write(secret))) {
            assertThat(List.of("short", NEW)).allMatch(source.tokens()::contains);
            assertThat(source.tokens().contains("# rotation")).isFalse();
        }
    }

    @Test
    void aTruncatedTokenCanBeCorrected() throws Exception {
        try (AdminTokenSource source = open("", write("OLD"))) {
            write(OLD.substring(0, AdminTokenFile.MIN_LENGTH));
            source.reload();
            write("OLD");
            source.reload();
            assertThat(source.tokens().contains(OLD)).isTrue();
        }
    }

    @Test
    void makesATokenOnceThatOnlyTheOwnerCanRead() throws Exception {
        Path file = dir.resolve("admin.token");
        try (AdminTokenSource made = open("", "");
                AdminTokenSource again = open("", "")) {
            String token = Files.readString(file).strip();

            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
            assertThat(token).hasSizeGreaterThan(40).matches(made.tokens()::contains);
            assertThat(token).matches(again.tokens()::contains);
        }
    }

    @Test
    void usesTheConfiguredTokenAndWritesNothing() throws Exception {
        try (AdminTokenSource source = open("s3cret", "")) {
            assertThat(fingerprints(source)).containsExactly(KEYS.fingerprint("s3cret"));
            assertThat(dir).isEmptyDirectory();
        }
    }

    @Test
    void theFileReplacesTheConfiguredTokenAndThatOfTheDataFolder() throws Exception {
        Files.writeString(dir.resolve("admin.token"), OLD);
        try (AdminTokenSource source = open("s3cret", write("NEW"))) {
            assertThat(fingerprints(source)).containsExactly(KEYS.fingerprint(NEW));
        }
    }

    @Test
    void theConfiguredTokenPassesInTheFileWhateverItLooksLike() throws Exception {
        try (AdminTokenSource source = open("#my token", write("#my token"))) {
            write("#my token\nNEW");
            source.reload();

            assertThat(fingerprints(source)).containsExactly(KEYS.fingerprint("#my token"), KEYS.fingerprint(NEW));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UTF-8    | OLD\\nNEW
            UTF-8    | OLD\\rNEW\\r
            UTF-8    | <BOM>OLD\\r\\nNEW\\r\\n
            UTF-8    | \\n\\t OLD \\n\\n  \\nNEW\\t\\n\\n
            UTF-8    | \\n# Since March\\nOLD\\nOLD\\n#sla_removed-0123456789\\nNEW
            UTF-16LE | <BOM>OLD\\r\\nNEW\\r\\n
            UTF-16BE | OLD\\nNEW
            """)
    void readsTheFileAsPeopleSaveIt(Charset charset, String text) throws Exception {
        Path file = Files.writeString(dir.resolve("tokens"), filled(text), charset);

        assertThat(AdminTokenFile.read(file, List.of(), List.of())).containsExactly(OLD, NEW);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                  | is empty
            \\r\\n \\n# none                    | is empty
            OLD NEW                             | line 1 of FILE has a blank
            OLD\\n"NEW"                         | line 2 of FILE has a blank, a quote
            NEW<NBSP>                           | not printable ASCII
            OLDNEW                              | has a token in use and further text
            tokens\\nNEW                        | line 1 of FILE is not a token of 16 to 1024 characters
            LONG                                | is not a token of 16 to 1024 characters
            OLD\\nNEW\\nsla_third-0123456789abc | more than 2 tokens
            NEW\\0                              | save the file as UTF-8
            """)
    void aMalformedFileChangesNothingAndIsReportedUntilItIsMended(String text, String problem) throws Exception {
        try (AdminTokenSource source = open("", write("OLD"))) {
            String file = write(text);
            source.reload();
            assertThat(fingerprints(source)).containsExactly(KEYS.fingerprint(OLD));
            assertThat(source.tokens().status(KEYS).problem())
                    .contains(problem.replace("FILE", file))
                    .doesNotContain("sla_");

            write("OLD");
            source.reload();
            assertThat(source.tokens().status(KEYS).problem()).isEmpty();
        }
    }

    @Test
    void aMissingFileChangesNothingAndIsReported() throws Exception {
        try (AdminTokenSource source = open("", write("OLD"))) {
            Files.delete(dir.resolve("tokens"));
            source.reload();

            assertThat(OLD).matches(source.tokens()::contains);
            assertThat(source.tokens().status(KEYS).problem()).contains("is missing");
        }
    }

    @Test
    void aNodeDoesNotStartWithAMalformedFile() {
        assertThatThrownBy(() -> open(OLD, write("\n")))
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("admin.tokenFile", "is empty");
    }

    @Test
    void aFingerprintDependsOnTheClustersSecret() {
        assertThat(KEYS.fingerprint(OLD))
                .isNotEqualTo(KEYS.fingerprint(NEW))
                .isNotEqualTo(ClusterKeys.parse("x".repeat(43)).fingerprint(OLD));
    }

    @Test
    void generatesTheTokenIfTheTokenFileIsThatOfTheDataDirectory() throws Exception {
        Path link = Files.createSymbolicLink(dir.resolve("link"), dir);
        try (AdminTokenSource source = open("", link.resolve("admin.token").toString())) {
            String generated = Files.readString(dir.resolve("admin.token")).strip();
            assertThat(source.tokens().contains(generated)).isTrue();
        }
    }

    @Test
    void refusesATokenThatNoRequestCanCarryWithoutPrintingIt() throws Exception {
        for (String token : List.of(OLD + "\n" + NEW, OLD + "\u200B")) {
            assertThatThrownBy(() -> open(token, ""))
                    .hasMessageContainingAll("admin.token has", "give one token")
                    .hasMessageNotContaining(OLD);
        }
        Files.writeString(dir.resolve("admin.token"), "\n");
        assertThatThrownBy(() -> open("", "")).hasMessageContaining("admin.token is empty: write a token");
    }
}
