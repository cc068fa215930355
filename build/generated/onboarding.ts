// Manages a tenant with the generated TypeScript client. It checks the outcome over plain HTTP.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import {
  Configuration, DefaultApi, instanceOfTenantChanged, type Limits, type ResponseError, type TenantPut,
} from "./typescript-fetch";

const basePath = process.env.SLUICE_SERVER;
const accessToken = process.env.SLUICE_ADMIN_TOKEN;
const api = new DefaultApi(new Configuration({ basePath, accessToken }));
const tenant = "typescript";
const group = "orders";
const queue = "news";
const TENANT = `/v1/tenants/${tenant}`;
const LARGE = 5_000_000_000;

async function get(path: string): Promise<Record<string, unknown>> {
  const response = await fetch(basePath + path, { headers: { Authorization: `Bearer ${accessToken}` } });
  assert.equal(response.status, 200);
  return { ...(await response.json()), changed: undefined };
}

/** Fails unless the request gives these fields their values, and leaves all others. */
async function changes(path: string, fields: object, request: () => Promise<unknown>): Promise<void> {
  const wanted = { ...(await get(path)), ...fields };
  await request();
  assert.deepEqual(await get(path), wanted);
}

async function keyOf(password: string | undefined): Promise<string | undefined> {
  return (await new DefaultApi(new Configuration({ basePath, username: tenant, password })).getSession()).key;
}

async function onboard(): Promise<void> {
  const secret = randomUUID();
  const limits: Limits = {
    storageBytes: LARGE,
    connections: "unlimited",
    deliverBytesPerSecond: "unlimited",
    publishMessagesPerSecond: 500,
    publishBytesPerSecond: { rate: 1_000_000, burst: LARGE },
  };
  await api.putPlan({ plan: tenant, planPut: { limits } });
  const tenantPut: TenantPut = {
    limits,
    limitRules: [{ scope: "key:app", limit: "publish.messagesPerSecond", value: 7 }],
    groups: [{ name: group, queues: [{ name: queue, form: "topic", ttlMs: LARGE, subscriptions: { all: "#" } }] }],
    keys: [{ name: "app", permissions: ["publish:*/*"] }, { name: "vault", permissions: ["consume:*/*"], secret }],
  };
  const preview = await api.putTenant({ tenant, tenantPut, dryRun: true });
  assert.equal(preview.created, true);
  const made = await api.putTenant({ tenant, tenantPut });
  assert.ok(instanceOfTenantChanged(made));
  assert.equal(await keyOf(made.keys[0].key), "app");
  assert.equal(made.keys[1].key, undefined);
  assert.equal(await keyOf(secret), "vault");
  assert.deepEqual((await api.putTenant({ tenant, tenantPut })).changes, []);
  assert.equal(await keyOf((await api.rotateKey({ tenant, key: "app" })).key), "app");
  await api.revokeLogin({ tenant, loginRevocation: { claim: "sub=ann" } });
  await api.putProtection({ tenant, protection: { _protected: true } });

  const read = (await api.getTenant({ tenant })).limits;
  assert.equal(read.storageBytes, LARGE);
  assert.deepEqual([read.connections, read.deliverBytesPerSecond], ["unlimited", "unlimited"]);
}

async function changeOneField(): Promise<void> {
  await changes(TENANT, { weight: 2 }, () => api.putTenant({ tenant, tenantPut: { weight: 2 } }));
  await changes(`${TENANT}/groups/${group}/queues/${queue}`, { maxDeliveries: 9 },
    () => api.putQueue({ tenant, group, queue, queuePut: { maxDeliveries: 9 } }));
  await changes(`${TENANT}/logins`, {}, () => api.putLogins({ tenant, logins: {} }));
}

async function sendBackWhatWasRead(): Promise<void> {
  await changes(TENANT, { weight: 3 },
    async () => api.putTenant({ tenant, tenantPut: { ...(await api.getTenant({ tenant })), weight: 3 } }));
  await changes(TENANT, { owner: "shop" }, async () =>
    api.putDefinition({ tenant, tenantPut: { ...(await api.getDefinition({ tenant, full: true })), owner: "shop" } }));
  await changes(`${TENANT}/groups/${group}`, { form: "topic" }, async () =>
    api.putGroup({ tenant, group, groupPut: { ...(await api.getGroup({ tenant, group })), form: "topic" } }));
  await changes(`${TENANT}/groups/${group}/queues/${queue}`, { paused: true }, async () => {
    const view = await api.getQueue({ tenant, group, queue });
    return api.putQueue({ tenant, group, queue, queuePut: { ...view, paused: true } });
  });
  await changes(`/v1/plans/${tenant}`, {},
    async () => api.putPlan({ plan: tenant, planPut: await api.getPlan({ plan: tenant }) }));
  await changes(`${TENANT}/placement`, {},
    async () => api.putPlacement({ tenant, placementPut: await api.getPlacement({ tenant }) }));
  await changes(`${TENANT}/logins`, {}, async () => api.putLogins({ tenant, logins: await api.getLogins({ tenant }) }));
  await changes("/v1/identity", {}, async () => api.putIdentity({ identity: await api.getIdentity() }));
  await changes("/v1/encryption", {},
    async () => api.putEncryption({ putEncryptionRequest: await api.getEncryption() }));
}

async function main(): Promise<void> {
  await onboard();
  await changeOneField();
  await sendBackWhatWasRead();
  await api.putProtection({ tenant, protection: { _protected: false } });
  assert.ok("kept" in (await api.deleteTenant({ tenant, keepMs: LARGE })));
  await assert.rejects(api.getTenant({ tenant }), (error: ResponseError) => error.response.status === 404);
}

void main();
