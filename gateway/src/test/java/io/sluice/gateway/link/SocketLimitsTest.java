package io.sluice.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SocketLimitsTest {
    private static final long HONEST = 1;
    private static final long HOSTILE = 2;

    private final SocketLimits limits = new SocketLimits(32, 20, amount -> {});
    private final List<Socket> closed = new ArrayList<>();

    /** A socket that closes as soon as it is asked to. */
    private final class Socket {
        final SocketLimits.Entry entry;

        Socket(long network) {
            entry = limits.enter(network, this::close);
        }

        void close() {
            if (!entry.mayStay()) {
                entry.leave();
                closed.add(this);
            }
        }
    }

    private List<Socket> open(long network, int count) {
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sockets.add(new Socket(network));
        }
        return sockets;
    }

    @Test
    void largeLoginsShareABudgetAndTheNetworkWithTheMostGivesWay() {
        Socket honest = new Socket(HONEST);
        honest.entry.buffered(100_000);
        List<Socket> crowd = open(HOSTILE, 12);
        crowd.forEach(socket -> socket.entry.buffered(100_000));
        assertThat(closed).isEqualTo(crowd.subList(0, 3));

        assertThat(honest.entry.login(1, 1)).isTrue();
        new Socket(HOSTILE).entry.buffered(100_000);
        assertThat(closed).hasSize(3);
    }

    @Test
    void floodOfOneNetworkDisplacesItselfOnly() {
        Socket honest = new Socket(HONEST);
        open(HOSTILE, 10_000);
        assertThat(closed).doesNotContain(honest);
        assertThat(limits.openCount()).isEqualTo(21);
        assertThat(honest.entry.login(1, 1)).isTrue();
    }

    @Test
    void newSocketFindsRoomOnAFullNodeAndTheOldestGoes() {
        List<Socket> silent = new ArrayList<>();
        for (int network = 10; network < 42; network++) {
            silent.add(new Socket(network));
        }
        Socket newest = new Socket(HONEST);
        assertThat(closed).containsExactly(silent.get(0));
        assertThat(newest.entry.login(1, 1)).isTrue();
        assertThat(limits.openCount()).isEqualTo(32);
    }

    @Test
    void sessionsLeaveRoomForLoginsAndOperators() {
        int sessions = 0;
        for (int i = 0; i < 100; i++) {
            sessions += new Socket(HOSTILE).entry.login(i, 1) ? 1 : 0;
        }
        assertThat(sessions).isEqualTo(29);
        assertThat(limits.openCount()).isLessThanOrEqualTo(32);
        Socket operator = new Socket(HONEST);
        assertThat(operator.entry.mayStay()).isTrue();
    }

    @Test
    void socketThatLogsInBeforeItIsClosedStays() {
        List<Runnable> closing = new ArrayList<>();
        SocketLimits.Entry first = limits.enter(HOSTILE, () -> closing.add(closing::clear));
        open(HOSTILE, 20);
        assertThat(closing).as("it is asked to go").hasSize(1);
        assertThat(first.login(1, 1)).isTrue();
        assertThat(first.mayStay()).isTrue();
    }

    @Test
    void nobodyTakesThePlaceOfAClientThatShowedAKeyAndWaitsForTheNode() {
        Socket honest = new Socket(HOSTILE);
        honest.entry.showedKey(7);
        open(HOSTILE, 1_000);
        assertThat(closed).doesNotContain(honest);
        assertThat(honest.entry.login(7, 1)).isTrue();
        honest.entry.answered();
        assertThat(honest.entry.mayStay()).isTrue();

        Socket refused = new Socket(HOSTILE);
        refused.entry.showedKey(7);
        refused.entry.answered();
        open(HOSTILE, 20);
        assertThat(closed).contains(refused);
    }

    @Test
    void clientsOfOneTenantThatWaitForTheNodeKeepNobodyOut() {
        for (int i = 0; i < 1_000; i++) {
            new Socket(i).entry.showedKey(7);
        }
        assertThat(limits.openCount()).isEqualTo(32);
        Socket next = new Socket(HONEST);
        next.entry.showedKey(8);
        open(HOSTILE, 1_000);
        assertThat(closed).doesNotContain(next);
    }

    @Test
    void socketsOfAProxyCountForTheirClients() {
        for (int client = 10; client < 30; client++) {
            new Socket(HOSTILE).entry.cameFrom(client);
        }
        assertThat(closed).isEmpty();
        open(HOSTILE, 10);
        assertThat(closed).as("the proxy itself has 10").isEmpty();
    }

    @Test
    void whatRequestsSomethingIsNotTheOldestAnyMore() {
        List<Socket> sockets = open(HOSTILE, 20);
        sockets.get(0).entry.stirred();
        new Socket(HOSTILE);
        assertThat(closed).containsExactly(sockets.get(1));
    }

    @Test
    void everythingIsGivenBack() {
        List<Socket> sockets = open(HOSTILE, 20);
        sockets.get(3).entry.login(1, 1);
        sockets.forEach(socket -> socket.entry.leave());
        sockets.forEach(socket -> socket.entry.leave());
        assertThat(limits.openCount()).isZero();
        assertThat(open(HOSTILE, 20)).hasSize(20);
        assertThat(logIn(10, 1, 100)).as("as before").isEqualTo(22);
    }

    @Test
    void tooManySocketsOnTheirWayOutHoldUpNewOnes() {
        List<SocketLimits.Entry> entries = new ArrayList<>();
        while (!limits.isOverfull()) {
            entries.add(limits.enter(HOSTILE, () -> {}));
        }
        assertThat(entries).hasSize(32 + 128);
        entries.get(0).leave();
        assertThat(limits.isOverfull()).isFalse();
    }

    /** Of a tenant with a small quota of connections: those whose session is over count no more there. */
    @Test
    void sessionsThatAreOverAndWhoseClientsReadNothingKeepNobodyOut() {
        for (int i = 0; i < 1_000; i++) {
            Socket hostile = new Socket(HOSTILE);
            assertThat(hostile.entry.login(1, 1)).isTrue();
            hostile.entry.logout();
        }
        assertThat(limits.openCount()).isLessThanOrEqualTo(32);
        assertThat(new Socket(HONEST).entry.login(1, 1)).isTrue();
    }

    /** Answers how many of the logins succeeded. */
    private int logIn(long tenant, int weight, int count) {
        int sessions = 0;
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket(HOSTILE);
            sessions += socket.entry.login(tenant, weight) ? 1 : 0;
        }
        return sessions;
    }

    @Test
    void tenantGetsWhatIsFreeButForAQuarterWhereItLeavesAsManyToOthers() {
        assertThat(logIn(10, 1, 100)).as("29 less a quarter").isEqualTo(22);
        assertThat(logIn(11, 1, 100)).as("half of the rest").isEqualTo(4);
        assertThat(logIn(12, 2, 100)).as("twice as many as are left").isEqualTo(2);
        assertThat(logIn(13, 1, 1)).as("there is room for the next one").isEqualTo(1);
    }
}
