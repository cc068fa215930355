package io.sluice.tenantmanager.rest.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@VertxTest
final class PageLoanTest {
    @Test
    void peeksRunInOrderAfterAClientThatDoesNotRead(Vertx vertx) throws Exception {
        PageLoan loan = new PageLoan(vertx, 1);
        List<Integer> served = new CopyOnWriteArrayList<>();
        Promise<Void> unread = Promise.promise();
        Future<?> first = loan.run(() -> false, lent -> unread.future());
        Future<?> second = loan.run(() -> false, lent -> Future.succeededFuture(served.add(2)));
        Future<?> third = loan.run(() -> false, lent -> Future.succeededFuture(served.add(3)));
        assertThat(served).isEmpty();

        loan.watch(unread.future(), () -> unread.tryFail("disconnected"));

        Future.all(second, third).await(60, TimeUnit.SECONDS);
        assertThat(served).containsExactly(2, 3);
        assertThatThrownBy(() -> first.await(60, TimeUnit.SECONDS)).hasMessage("disconnected");
    }

    @Test
    void aPeekWhoseTenantHasMemoryAgainDoesNotWaitForTheBorrower(Vertx vertx) throws Exception {
        PageLoan loan = new PageLoan(vertx, 1);
        Semaphore grants = new Semaphore(0);
        PageCharge charge = new PageCharge((tenantId, weight, bytes) -> grants.tryAcquire() ? () -> {} : null, 1, 1);
        Promise<Void> unread = Promise.promise();
        loan.run(() -> false, lent -> unread.future());
        Future<Boolean> neighbour =
                loan.run(charge::reserveRefused, lent -> Future.succeededFuture(!lent && charge.reserveForRead()));
        Future<Boolean> last = loan.run(
                () -> false,
                lent -> Future.succeededFuture(lent && unread.future().isComplete()));

        grants.release();

        assertThat(neighbour.await(60, TimeUnit.SECONDS)).isTrue();
        unread.complete();
        assertThat(last.await(60, TimeUnit.SECONDS)).isTrue();
    }
}
