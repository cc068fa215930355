package io.sluice.cli.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.cli.ca.AuthorityFiles.Issued;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthorityFilesTest {
    private static final NodeNames N1 = new NodeNames("n1", List.of("node1.example", "10.0.0.1", "::1"));
    private static final Duration YEAR = Duration.ofDays(365);

    /** Has one authority for all tests: each certificate takes a process. */
    @TempDir
    static Path authority;

    private static Issued ca;

    @TempDir
    Path folder;

    @BeforeAll
    static void makeAuthority() throws Exception {
        ca = new AuthorityFiles(authority.resolve("made/here")).init("Test CA");
    }

    private AuthorityFiles copy() throws IOException {
        Files.copy(ca.certificate(), folder.resolve("ca.pem"));
        Files.copy(ca.key(), folder.resolve("ca.key"));
        return new AuthorityFiles(folder);
    }

    private static void assertPrivate(Path key) throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-------");
        assertThat(Files.readString(key)).startsWith("-----BEGIN PRIVATE KEY-----\n");
    }

    private static X509Certificate read(Path file) throws Exception {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(file)));
    }

    @Test
    void aNodesCertificateIsOfTheAuthorityAndNamesIdAndHosts() throws Exception {
        Issued issued = copy().issue(N1, YEAR, false);
        X509Certificate node = read(issued.certificate());
        PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(read(issued.ca()), null)));
        parameters.setRevocationEnabled(false);
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(node)), parameters);
        assertThat(node.getSubjectAlternativeNames().stream().map(name -> String.valueOf(name.get(1))))
                .containsExactlyInAnyOrder("urn:sluice:node:n1", "node1.example", "10.0.0.1", "0:0:0:0:0:0:0:1");
        assertThat(node.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(node.getBasicConstraints()).isEqualTo(-1);
        assertThat(read(issued.ca()).getBasicConstraints()).isZero();
        assertThat(issued.notAfter())
                .isBetween(
                        Instant.now().plus(Duration.ofDays(364)), Instant.now().plus(YEAR));
    }

    @Test
    void nothingIsOverwrittenUnlessRenewedAndOnlyTheOwnerReadsKeys() throws Exception {
        AuthorityFiles files = copy();
        byte[] own = Files.readAllBytes(ca.key());
        assertThatThrownBy(() -> files.init("Test CA")).isInstanceOf(FileAlreadyExistsException.class);
        Issued first = files.issue(N1, YEAR, false);
        assertPrivate(ca.key());
        assertPrivate(first.key());
        byte[] key = Files.readAllBytes(first.key());
        assertThatThrownBy(() -> files.issue(N1, YEAR, false)).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(Files.readAllBytes(first.key())).isEqualTo(key);
        files.issue(N1, YEAR, true);
        assertThat(Files.readAllBytes(first.key())).isNotEqualTo(key);
        assertPrivate(first.key());
        assertThat(Files.readAllBytes(folder.resolve("ca.key"))).isEqualTo(own);
        assertThat(folder).isDirectoryNotContaining("glob:**.new");
    }

    @Test
    void aCertificateEndsWithItsAuthorityAtTheLatest() throws Exception {
        assertThat(copy().issue(N1, Duration.ofDays(9_999), false).notAfter()).isEqualTo(ca.notAfter());
    }

    @Test
    void withoutAnAuthorityItSaysHowToMakeOne() {
        assertThatThrownBy(() -> new AuthorityFiles(folder).issue(N1, YEAR, false))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("sluice ca init");
    }

    @Test
    void aKeyOfAnotherAuthoritySignsNothing() throws Exception {
        AuthorityFiles files = copy();
        Path foreign =
                new AuthorityFiles(folder.resolve("other")).init("Other CA").key();
        Files.copy(foreign, folder.resolve("ca.key"), StandardCopyOption.REPLACE_EXISTING);
        assertThatThrownBy(() -> files.issue(N1, YEAR, false))
                .hasMessageContaining("is not the private key of")
                .hasMessageContaining("ca.pem");
        assertThat(folder.resolve("n1.pem")).doesNotExist();
    }

    @Test
    void whatAClusterNeedsIsMadeOnceAndRenewedBeforeItsEnd() throws Exception {
        AuthorityFiles files = copy();
        NodeNames n2 = new NodeNames("n2", List.of("10.0.0.2"));
        Issued first = files.issue(N1, YEAR, false);
        byte[] n1 = Files.readAllBytes(first.key());
        byte[] ending =
                Files.readAllBytes(files.issue(n2, Duration.ofDays(20), false).key());
        List<Issued> all = files.provide(List.of(N1, n2, new NodeNames("n3", List.of("10.0.0.3"))));
        assertThat(folder.resolve("ca.key")).hasSameBinaryContentAs(ca.key());
        assertThat(Files.readAllBytes(all.get(0).key())).isEqualTo(n1);
        assertThat(Files.readAllBytes(all.get(1).key())).isNotEqualTo(ending);
        assertThat(all.get(2).certificate()).isEqualTo(folder.resolve("n3.pem")).exists();
    }

    @Test
    void idsAndHostsThatNoNodeCanHaveAreRefused() {
        for (String id : List.of("", "N1", "../n1", "ca", "n1/../ca")) {
            assertThatThrownBy(() -> new NodeNames(id, List.of("h"))).hasMessageContaining("NODE_ID");
        }
        for (String host : List.of("", "a b", "-x", "http://h", "h:7612", "999.1.1.1", "1:2:3")) {
            assertThatThrownBy(() -> new NodeNames("n1", List.of(host))).hasMessageContaining("--host");
        }
    }
}
