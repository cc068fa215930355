// Does jobs that compute for minutes, each once:  SLUICE_URL=sluice://acme:slk_…@HOST node compute.js jobs/primes
// A job is JSON, as {"seconds": 300}. It runs in a worker thread, so the event loop stays free for the heartbeats.
import { once } from "node:events";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import { connect } from "sluice-client";

/** @param {{ seconds: number }} job */
function largestPrime({ seconds }) {
  let largest = 2;
  for (let number = 3, end = Date.now() + 1_000 * seconds; Date.now() < end; number += 2) {
    let divisor = 3;
    while (divisor * divisor <= number && number % divisor !== 0) divisor += 2;
    largest = divisor * divisor > number ? number : largest;
  }
  return largest;
}

if (isMainThread) {
  const [queue = "jobs/primes"] = process.argv.slice(2);
  const client = await connect(process.env.SLUICE_URL ?? "", { name: "compute" });
  const consumer = await client.consume(
    queue,
    async (message) => {
      const worker = new Worker(new URL(import.meta.url), { workerData: message.json() });
      const [prime] = await once(worker, "message"); // rejects if the job throws
      console.log(`delivery ${message.deliveryCount} found ${prime}`);
    },
    { prefetch: 1 }, // leaves the next job to other workers
  );
  process.once("SIGTERM", () => client.close({ timeoutMs: Infinity })); // finishes and acks the job
  process.exitCode = (await consumer.closed) ? 1 : 0;
} else {
  parentPort?.postMessage(largestPrime(workerData));
}
