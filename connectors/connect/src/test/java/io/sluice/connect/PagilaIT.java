package io.sluice.connect;

import static io.sluice.connect.Rig.connector;
import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the sample database Pagila to PostgreSQL and MariaDB on the default plan, while it changes and while processes
 * are killed. The test needs Debian's packages {@code postgresql} and {@code mariadb-server-core}. Run it with:
 *
 * <pre>
 * git clone https://github.com/devrimgunduz/pagila ../pagila
 * git -C ../pagila checkout 5ba5a57        # the newest versions need PostgreSQL 18 and pgvector
 * ./mvnw -B verify -pl connectors/connect -am -Dit.test=PagilaIT -Dfailsafe.failIfNoSpecifiedTests=false \
 *     -Dsluice.test.pagila="$PWD/../pagila"
 * </pre>
 */
@Timeout(900)
@EnabledIfSystemProperty(named = "sluice.test.pagila", matches = ".+", disabledReason = "runs only when asked")
final class PagilaIT {
    @RegisterExtension
    static final SluiceExtension sluice = SluiceExtension.nodes(1, "--gateway-resume-grace-ms", "1000");

    private static final Logger LOG = LoggerFactory.getLogger(PagilaIT.class);
    private static final Pattern COPY = Pattern.compile("(?ms)^(COPY [^\\n]*);\\n(.*?)^\\\\\\.$");
    private static final String TABLES = "queue: g/rows, tables: [public.*]";
    private static final String CYCLE =
            "ALTER TABLE public.store ADD FOREIGN KEY (manager_staff_id) REFERENCES public.staff";
    private static final String TRANSACTION = """
            BEGIN;
            INSERT INTO customer (store_id, first_name, last_name, address_id) VALUES (1, 'Zoë', random(), 5);
            INSERT INTO rental (rental_date, inventory_id, customer_id, staff_id)
              VALUES (now(), 1, currval('customer_customer_id_seq'), 1);
            INSERT INTO payment (customer_id, staff_id, rental_id, amount, payment_date)
              VALUES (1, 1, currval('rental_rental_id_seq'), 1.99, '2022-03-04');
            UPDATE film SET title = md5(title) WHERE film_id = (SELECT (random() * 1000)::int);
            UPDATE actor SET actor_id = actor_id + 200 WHERE actor_id = (SELECT min(actor_id) FROM actor);
            DELETE FROM payment WHERE payment_id = (SELECT min(payment_id) FROM payment);
            COMMIT""";

    private final List<ConnectProcess> processes = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (ConnectProcess each : processes) {
            each.close();
        }
    }

    @Test
    void bothCopiesEndEqual(Tenant tenant, @TempDir Path one, @TempDir Path other, @TempDir Path folder)
            throws Exception {
        var unused = Rig.of(tenant);
        sluice.cluster().node(0).admin("PUT", "/v1/tenants/" + tenant.name(), "{\"plan\": \"standard\"}");
        try (DatabaseServer postgres = DatabaseServer.postgres(one);
                DatabaseServer maria = DatabaseServer.maria(other)) {
            String source = postgres.url();
            String copy = source.replace("/postgres?", "/copy?");
            load(source, copy);
            Files.writeString(
                    folder.resolve("pagila.yaml"),
                    "connectors:\n" + connector("capture", "cdc", source, TABLES)
                            + connector("postgres", "sink", copy, TABLES)
                            + connector("maria", "sink", maria.url(), TABLES + ", create: true"));
            changeAndKill(
                    postgres, maria, () -> processes.add(ConnectProcess.start(folder, tenant.url(), "pagila.yaml")));
            sql(source, "CREATE TABLE late (id INT PRIMARY KEY REFERENCES film)", "INSERT INTO late VALUES (1)");
            eventually(() -> assertThat(sql(copy, "TABLE late")).hasSize(1));
            eventually(() -> assertThat(sql(maria.url(), "SELECT * FROM late")).hasSize(1));
            for (String table : sql(source, "SELECT prrelid::regclass FROM pg_publication_rel")) {
                String digest = "SELECT count(*), md5(string_agg(t::text, '' ORDER BY t::text)) FROM " + table + " t";
                assertThat(sql(copy, digest)).as(table).isEqualTo(sql(source, digest));
            }
            assertThat(sql(source, "SELECT slot_name FROM pg_replication_slots"))
                    .hasSize(1);
            assertThat(sql(maria.url(), "SELECT constraint_name FROM information_schema.referential_constraints"))
                    .hasSize(sql(
                                    source,
                                    "SELECT 1 FROM pg_constraint JOIN pg_publication_rel ON prrelid = conrelid"
                                            + " WHERE contype = 'f'")
                            .size());
            try (ConnectProcess compare = ConnectProcess.start(folder, tenant.url(), "pagila.yaml", "--compare")) {
                assertThat(compare.process().waitFor()).as(compare.output()).isZero();
            }
        }
    }

    private void changeAndKill(DatabaseServer postgres, DatabaseServer maria, Callable<?> start) throws Exception {
        long seed = Long.getLong("sluice.test.seed", System.nanoTime());
        LOG.info("-Dsluice.test.seed={}", seed);
        Random random = new Random(seed);
        List<String> victims =
                new ArrayList<>(List.of("connector", "connector", "connector", "node", "postgres", "maria"));
        Collections.shuffle(victims, random);
        start.call();
        for (int i = 0; i < victims.size(); i++) {
            ConnectProcess running = processes.get(processes.size() - 1);
            running.await("capture: active");
            // Half of the kills come after the snapshot.
            if (i == victims.size() / 2) {
                eventually(() -> assertThat(sql(maria.url(), "SELECT 1 FROM payment LIMIT 1"))
                        .isNotEmpty());
            }
            for (int left = 10 + random.nextInt(20); left > 0; left--) {
                sql(postgres.url(), TRANSACTION, "SELECT pg_sleep(0.05)");
            }
            LOG.info("killing: {}", victims.get(i));
            switch (victims.get(i)) {
                case "connector" -> {
                    running.process().destroyForcibly();
                    start.call();
                }
                case "node" -> {
                    sluice.cluster().kill(0);
                    sluice.cluster().start(0);
                }
                default -> {
                    DatabaseServer server = victims.get(i).equals("maria") ? maria : postgres;
                    server.kill();
                    server.start();
                }
            }
        }
    }

    /** The copy gets the whole schema, with its triggers and cascades. Stores and their staff form a cycle. */
    private static void load(String source, String copy) throws Exception {
        Path pagila = Path.of(System.getProperty("sluice.test.pagila"));
        String schema = Files.readString(pagila.resolve("pagila-schema.sql"));
        String data = Files.readString(pagila.resolve("pagila-data.sql"));
        sql(source, "CREATE ROLE postgres SUPERUSER", "CREATE DATABASE copy", schema);
        sql(copy, schema, CYCLE, "CREATE TABLE public.late (id INT PRIMARY KEY REFERENCES public.film)");
        try (Connection connection = DriverManager.getConnection(source)) {
            for (Matcher rows = COPY.matcher(data); rows.find(); ) {
                connection
                        .unwrap(PGConnection.class)
                        .getCopyAPI()
                        .copyIn(rows.group(1), new StringReader(rows.group(2)));
            }
        }
        sql(source, COPY.matcher(data).replaceAll(""), CYCLE);
    }
}
