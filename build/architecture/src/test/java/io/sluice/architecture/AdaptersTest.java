package io.sluice.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import io.sluice.config.BrokerProtocol;
import io.sluice.config.SluiceConfig;
import io.sluice.gateway.spi.GatewayProtocol;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * No adapter is missing from a list that cannot be derived from the folder {@code adapters} or from
 * {@link BrokerProtocol} (ADR 0260). {@code build/violations/architecture.sh} plants such omissions.
 */
final class AdaptersTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final String WIRING = "io.sluice.app.Adapters";

    /** These tests get the adapters only as dependencies of {@code app}, as a node does. */
    @Test
    void everyAdapterIsOnTheClassPathOfTheNode() {
        assertThat(Module.ADAPTERS).contains(Module.FORMAT0);
        assertThat(Module.ADAPTERS)
                .filteredOn(adapter -> Ours.classes().stream().noneMatch(adapter::owns))
                .as("adapters to enter in pom.xml, parent/pom.xml and app/pom.xml")
                .isEmpty();
    }

    @Test
    void theNodeServesEveryAdapter() {
        Ours.obey(classes()
                .that(describe("are an adapter's protocol", AdaptersTest::isProtocolOfAnAdapter))
                .should(ArchCondition.from(describe("are made in " + WIRING, AdaptersTest::isWired))));
    }

    private static boolean isProtocolOfAnAdapter(JavaClass type) {
        return Module.of(type).filter(Module::isAdapter).isPresent() && type.isAssignableTo(GatewayProtocol.class);
    }

    private static boolean isWired(JavaClass protocol) {
        return protocol.getCodeUnitCallsToSelf().stream()
                .anyMatch(call -> call.getOriginOwner().getName().equals(WIRING));
    }

    @Test
    void everySectionOfSettingsWithAPortIsABrokerProtocol() {
        List<String> sections = Arrays.stream(SluiceConfig.class.getRecordComponents())
                .filter(section -> Arrays.stream(section.getType().getRecordComponents())
                        .anyMatch(setting -> setting.getName().equals("port")))
                .map(RecordComponent::getName)
                .filter(name -> !List.of("admin", "format0").contains(name))
                .toList();

        assertThat(sections)
                .as("the sections of SluiceConfig with a port, each named like its constant of BrokerProtocol")
                .containsExactlyInAnyOrderElementsOf(ofEachProtocol(BrokerProtocol::scheme));
    }

    /** The chart takes a final s for TLS, and flags put a hyphen between words. */
    @Test
    void aSchemeIsOneWordWithoutAFinalS() {
        assertThat(ofEachProtocol(BrokerProtocol::scheme)).allMatch(scheme -> scheme.matches("[a-z0-9]*[a-rt-z0-9]"));
    }

    @Test
    void localClustersKnowEveryProtocol() throws ReflectiveOperationException {
        assertThat(constant("io.sluice.local.AdapterFlags", "SCHEMES"))
                .as("AdapterFlags.SCHEMES")
                .isEqualTo(ofEachProtocol(BrokerProtocol::scheme));
    }

    @Test
    void theTestKitOpensThePortOfEveryProtocol() throws ReflectiveOperationException {
        assertThat(constant("io.sluice.testkit.SluiceExtension", "OPEN_PORTS"))
                .as("SluiceExtension.OPEN_PORTS")
                .isEqualTo(ofEachProtocol(protocol -> protocol.portFlag() + "=0"));
    }

    @Test
    void theChartCanOpenEveryProtocol() throws IOException {
        assertContains("deploy/helm/values.yaml", protocol -> "\n" + protocol.scheme() + ": ");
        assertContains(
                "deploy/helm/templates/_helpers.tpl",
                protocol -> "{{- if .Values.%s }}\n{{ ternary \"%s: %d\" \"%s: %d\" $plain }}"
                        .formatted(
                                protocol.scheme(),
                                protocol.scheme(),
                                protocol.usualPort(),
                                protocol.tlsScheme(),
                                protocol.usualTlsPort()));
    }

    @Test
    void theImageExposesThePortsOfEveryProtocol() throws IOException {
        List<String> exposed = Files.readAllLines(ROOT.resolve("deploy/Containerfile")).stream()
                .filter(line -> line.startsWith("EXPOSE "))
                .flatMap(line -> Arrays.stream(line.split(" ")))
                .toList();

        assertThat(exposed)
                .as("EXPOSE in deploy/Containerfile")
                .containsAll(ofEachProtocol(protocol -> String.valueOf(protocol.usualPort())))
                .containsAll(ofEachProtocol(protocol -> String.valueOf(protocol.usualTlsPort())));
    }

    @Test
    void theAdminApiDescribesTheEndpointsOfEveryProtocol() throws IOException {
        String description = "tenant-manager/src/main/resources/io/sluice/tenantmanager/openapi.yaml";
        assertContains(description, protocol -> " " + protocol.scheme() + ":\n");
        assertContains(description, protocol -> " " + protocol.tlsScheme() + ":\n");
    }

    @Test
    void theConsoleShowsTheAddressOfEveryProtocolWithANewKey() throws IOException {
        assertContains("console/src/main/resources/io/sluice/console/pages/secret.js", BrokerProtocol::tlsScheme);
    }

    private static void assertContains(String file, Function<BrokerProtocol, String> entry) throws IOException {
        String text = Files.readString(ROOT.resolve(file));
        assertThat(ofEachProtocol(entry))
                .filteredOn(expected -> !text.contains(expected))
                .as("entries to add to %s", file)
                .isEmpty();
    }

    private static List<String> ofEachProtocol(Function<BrokerProtocol, String> text) {
        return Arrays.stream(BrokerProtocol.values()).map(text).toList();
    }

    /** Reads a private field, since whatever is public in a published module must stay for ever. */
    private static Object constant(String className, String fieldName) throws ReflectiveOperationException {
        Field field = Class.forName(className).getDeclaredField(fieldName);
        field.setAccessible(true);
        return field.get(null);
    }
}
