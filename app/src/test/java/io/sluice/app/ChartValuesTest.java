package io.sluice.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the chart's values do, and which values it rejects. */
class ChartValuesTest {
    private static final String ALL_JOBS = """
        backup: {schedule: '@daily', claimName: share}
        tenants: {definitions: [{tenant: acme}]}
        """;

    @TempDir
    Path dir;

    private Chart chart;

    @BeforeEach
    void findChart() {
        chart = new Chart(dir);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            clientTLS: {secretName: a}                            | 'clientTLS' not allowed
            clientTls: {secretname: a}                            | 'secretname' not allowed
            replicaCount: 5                                       | 'replicaCount' not allowed
            replicas: 2                                           | give 1, or 3 or more
            replicas:                                             | replicas
            replicas: three                                       | /replicas
            amqp: 'false'                                         | /amqp
            heap: 4g                                              | resources.requests.memory to 8192Mi
            heap: 2g                                              | does not fit the memory limit of 2Gi
            heap: 1Gi                                             | such as 1536m or 4g
            heap: 512                                             | add the unit
            settings: {SLUICE_HEAP: 4g}                           | does not fit
            resources: {limits: {memory: 2048m}}                  | does not fit
            resources: {limits: {memory: 2GB}}                    | like 512Mi or 20Gi
            resources: {limit: {memory: 4Gi}}                     | 'limit' not allowed
            storage: {size: 20}                                   | less than a megabyte
            podSecurityContext: {enabled: true}                   | remove it
            storage: {size: 20GB}                                 | like 512Mi or 20Gi
            settings: {log.segmentBytes: 8MB}                     | SLUICE_LOG_SEGMENT_BYTES
            settings: {log: {shards: 4}}                          | /settings/log
            {settings: {A: 1}, extraEnv: [{name: A, value: b}]}   | the variable A twice
            podLabels: {app.kubernetes.io/name: mq}               | use another label
            networkPolicy: {clients: [{namespaceselector: {}}]}   | 'namespaceselector' not allowed
            service: {nodePorts: {tcp: 30610}}                    | needs the type NodePort
            ingress: {enabled: true}                              | ingress.hostname
            metrics: {rules: docs/alarms.yml}                     | --set-file
            {image: {tag: 0.5.0}, tenants: {configMapName: mine}} | upgrade the image first
            """)
    void aWrongValueIsRejectedWithItsCause(String values, String expected) throws Exception {
        assertThat(chart.rejection(values)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{global: {imageRegistry: other}, enabled: true, x-size: &size 9Gi, storage: {size: *size}}",
                "{replicas: '5', image: {tag: 0.5}, zoneLabel: null, backup: null, signOn: null, settings: null}",
                "{heap: 1536m, resources: {limits: {memory: 2G, cpu: 1.5}}, storage: {size: 30000000000}}",
                "{heap: 8g, resources: null, replicas: 0}",
                "{heap: 256m, resources: {limits: {memory: 0.5Gi}}, settings: {http_proxy: a, SLUICE_X: null}}"
            })
    void unusualButCorrectValuesAreAccepted(String values) throws Exception {
        assertThat(chart.render(values)).contains("kind: StatefulSet").doesNotContain("other/");
    }

    /** With {@code --reuse-values}, Helm takes the defaults of the earlier chart instead of this chart's. */
    @Test
    void theDefaultsOfTheEarlierChartGiveTheSameResources() throws Exception {
        Path copy = dir.resolve("chart");
        copyChart(copy);
        Files.writeString(
                copy.resolve("values.yaml"), Files.readString(Path.of("src/test/resources/values-0.5.0.yaml")));

        assertThat(new Chart(copy, dir).render("{}")).isEqualTo(chart.render("{}"));
    }

    @Test
    void aChartVersionFromFluxIsAValidLabelAndRestartsNoNode() throws Exception {
        Path copy = dir.resolve("chart");
        copyChart(copy);
        Path file = copy.resolve("Chart.yaml");
        Files.writeString(file, Files.readString(file).replaceFirst("(?m)^version: .*", "version: 9.0.0+5296851e"));

        assertThat(new Chart(copy, dir).render("{}"))
                .contains("sluice-9.0.0_5296851e")
                .contains(chart.render("{}")
                        .lines()
                        .filter(line -> line.contains("sluice/pod-checksum"))
                        .findAny()
                        .orElseThrow());
    }

    @Test
    void placementAndSecurityReachEveryPod() throws Exception {
        List<JsonObject> pods = pods(ALL_JOBS + """
            nodeSelector: {fast: true}
            tolerations: [{key: brokers, operator: Exists}]
            priorityClassName: high
            commonLabels: {cost: 4711}
            image: {registry: registry.example.com, digest: 'sha256:01'}
            podSecurityContext: {supplementalGroups: [5]}
            containerSecurityContext: {readOnlyRootFilesystem: false}
            omitUserIds: true
            """);

        assertThat(pods).hasSize(5);
        for (JsonObject pod : pods) {
            assertThat(at(pod, "/spec/nodeSelector/fast")).isEqualTo("true");
            assertThat(at(pod, "/metadata/labels/cost")).isEqualTo("4711");
            assertThat(at(pod, "/spec/containers/0/image").toString())
                    .matches("registry.example.com/sluice:[0-9.]+@sha256:01");
            assertThat(pod.encode())
                    .contains("brokers", "high", "supplementalGroups", "\"runAsNonRoot\":true")
                    .contains("\"readOnlyRootFilesystem\":false", "\"allowPrivilegeEscalation\":false")
                    .doesNotContain("runAsUser", "\"fsGroup\"");
        }
    }

    @Test
    void additionsReachThePodsOfNodes() throws Exception {
        JsonObject pod = pod(chart.resources("""
            podAnnotations: {prometheus.io/scrape: true}
            podLabels: {team: a}
            podAntiAffinityPreset: hard
            affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {}}}
            topologySpreadConstraints: [{maxSkew: 2, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]
            serviceAccount: {create: true}
            livenessProbe: {failureThreshold: 9}
            extraEnv: [{name: SLUICE_NODE_ZONE, valueFrom: {configMapKeyRef: {name: c, key: k}}}]
            extraEnvFrom: [{secretRef: {name: more}}]
            extraVolumes: [{name: own, emptyDir: {}}]
            extraVolumeMounts: [{name: own, mountPath: /own}]
            initContainers: [{name: before, image: a}]
            sidecars: [{name: beside, image: a}]
            """).stream()
                .filter(each -> each.getString("kind").equals("StatefulSet"))
                .findFirst()
                .orElseThrow());

        assertThat(at(pod, "/metadata/annotations/prometheus.io~1scrape")).isEqualTo("true");
        assertThat(at(pod, "/metadata/labels/team")).isEqualTo("a");
        assertThat(at(pod, "/spec/affinity").toString()).contains("nodeAffinity", "podAntiAffinity", "hostname");
        assertThat(at(pod, "/spec/topologySpreadConstraints").toString())
                .contains("rack", "labelSelector")
                .doesNotContain("hostname");
        assertThat(at(pod, "/spec/serviceAccountName")).isEqualTo("sluice");
        assertThat(at(pod, "/spec/initContainers/0/name")).isEqualTo("before");
        assertThat(at(pod, "/spec/containers/1/name")).isEqualTo("beside");
        assertThat(at(pod, "/spec/containers/0/livenessProbe/failureThreshold")).isEqualTo(9);
        assertThat(at(pod, "/spec/containers/0").toString())
                .containsOnlyOnce("\"SLUICE_NODE_ZONE\"")
                .contains("configMapKeyRef", "secretRef", "/own");
        assertThat(at(pod, "/spec/volumes").toString()).contains("\"own\"");
    }

    @Test
    void variablesComeAfterThoseThatTheyMayReferTo() throws Exception {
        assertThat(chart.render("""
            settings: {SLUICE_GATEWAY_ADVERTISED_HOST: $(HOST)}
            extraEnv: [{name: HOST, value: a}, {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
            """))
                .containsOnlyOnce("name: POD_NAME")
                .containsSubsequence("name: POD_NAME", "value: $(POD_NAME)", "name: HOST", "value: $(HOST)");
    }

    @Test
    void aParentChartCanContainTheChartOnlyOnce() throws Exception {
        Path parent = dir.resolve("parent");
        copyChart(Files.createDirectories(parent.resolve("charts")).resolve("sluice"));
        String once =
                "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies:\n- {name: sluice, version: '*', alias: a}\n";

        Files.writeString(parent.resolve("Chart.yaml"), once);
        assertThat(new Chart(parent, dir).render("{}")).containsOnlyOnce("kind: StatefulSet");
        Files.writeString(parent.resolve("Chart.yaml"), once + "- {name: sluice, version: '*', alias: b}\n");
        assertThat(new Chart(parent, dir).rejection("{}")).contains("only once");
    }

    @Test
    void volumesMayHaveNoClassAndNodesFurtherOptions() throws Exception {
        assertThat(chart.render("{storage: {className: '-'}, extraArgs: [--new-secret]}"))
                .contains("storageClassName: \"\"")
                .containsPattern("args:\\s+- up\\s+- --new-secret");
    }

    @Test
    void anExposedServiceOmitsTheOperatorsPorts() throws Exception {
        List<JsonObject> services = chart.resources("service: {type: LoadBalancer, nodePorts: {amqp: 30672}}").stream()
                .filter(each -> each.getString("kind").equals("Service"))
                .toList();

        assertThat(services.get(0).encode()).contains("LoadBalancer", "30672").doesNotContain("7615");
        assertThat(services.get(1).encode()).contains("sluice-ready", "7615");
    }

    @Test
    void optionalResourcesAreRendered() throws Exception {
        assertThat(chart.resources("""
            fullnameOverride: mq
            ingress: {enabled: true, hostname: mq.example.com, tlsSecretName: tls}
            metrics: {podMonitor: {enabled: true}, rules: 'groups: [{name: a, rules: []}]'}
            extraObjects: [{kind: Own, metadata: {name: '{{ .Release.Name }}-own'}}]
            """))
                .extracting(each -> each.getString("kind") + " " + at(each, "/metadata/name"))
                .contains("StatefulSet mq", "Ingress mq", "PodMonitor mq", "PrometheusRule mq", "Own sluice-own");
    }

    @Test
    void onlyPodsOfAClusterWithACurrentImageDelayTheirStop() throws Exception {
        assertThat(chart.render("{}")).contains("node can-stop", "REPLACE_IF_EMPTY", "pre-upgrade", "604800");
        assertThat(chart.render("image: {tag: 0.5.0}"))
                .contains("pre-upgrade")
                .doesNotContain("node can-stop", "REPLACE_IF_EMPTY", "604800");
        assertThat(chart.render("settings: {SLUICE_LOG_REPLICAS: 1}")).doesNotContain("REPLACE_IF_EMPTY");
        assertThat(chart.render("replicas: 1")).doesNotContain("node can-stop", "pre-upgrade", "604800");
    }

    @Test
    void theJobForTenantsGetsTheirDefinitionsUnchanged() throws Exception {
        List<JsonObject> resources = chart.resources("""
            tenants:
              definitions: "tenant: 007\\n---\\nplan: '{{ no }}'\\n"
              prune: true
              allow: ['queue:a/b/c']
            """);

        assertThat(resources)
                .extracting(each -> at(each, "/data/tenants.yaml"))
                .contains("tenant: 007\n---\nplan: '{{ no }}'\n");
        assertThat(resources.toString()).contains("apply --safe", "\"--prune\",\"--confine\",\"--allow=queue:a/b/c\"");
        assertThat(chart.render("{}")).doesNotContain("apply --safe");
    }

    private static void copyChart(Path copy) throws Exception {
        try (Stream<Path> files = Files.walk(Chart.SOURCE)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(Chart.SOURCE.relativize(file)));
            }
        }
    }

    private List<JsonObject> pods(String values) throws Exception {
        return chart.resources(values).stream()
                .filter(each -> List.of("StatefulSet", "Job", "CronJob").contains(each.getString("kind")))
                .map(ChartValuesTest::pod)
                .toList();
    }

    private static JsonObject pod(JsonObject owner) {
        JsonObject spec = owner.getJsonObject("spec");
        return spec.containsKey("jobTemplate")
                ? pod(spec.getJsonObject("jobTemplate"))
                : spec.getJsonObject("template");
    }

    /** Returns an empty text if the path does not exist. */
    private static Object at(JsonObject resource, String path) {
        return JsonPointer.from(path).queryJsonOrDefault(resource, "");
    }
}
