// An OpenID Connect provider on loopback: provider.cjs MODULE REDIRECT SECRET. It prints its issuer.
// The name that a person types is also the list of their groups, joined by dots.

const { generateKeyPairSync } = require("node:crypto");
const { createServer } = require("node:http");

const [library, redirect, secret] = process.argv.slice(2);

async function interact(provider, request, response) {
  const accountId = new URL(request.url, provider.issuer).searchParams.get("person");
  if (!accountId) {
    response.setHeader("Content-Type", "text/html");
    response.end('<link rel="icon" href="data:,"><main><form><input name="person"></form></main>');
    return;
  }
  const grant = new provider.Grant({ accountId, clientId: "sluice" });
  grant.addOIDCScope("openid email");
  const consent = { grantId: await grant.save() };
  await provider.interactionFinished(request, response, { login: { accountId }, consent });
}

const server = createServer().listen(0, "127.0.0.1", async () => {
  const { default: Provider } = await import(library);
  const provider = new Provider(`http://localhost:${server.address().port}`, {
    clients: [{ client_id: "sluice", client_secret: secret, redirect_uris: [redirect] }],
    jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
    claims: { email: ["email", "groups"] },
    conformIdTokenClaims: false,
    features: { devInteractions: { enabled: false } },
    pkce: { required: () => true },
    findAccount: (_, id) => ({
      accountId: id, claims: () => ({ sub: id, email: `${id}@example.com`, groups: id.split(".") }),
    }),
  });
  const serve = provider.callback();
  server.on("request", (request, response) => {
    // Without its session, each sign-in asks for the name again.
    request.headers.cookie = (request.headers.cookie ?? "").replace(/_session[^;]*;?/g, "");
    return request.url.startsWith("/interaction/") ? interact(provider, request, response) : serve(request, response);
  });
  console.log(provider.issuer);
});
process.stdin.on("end", () => process.exit()).resume();
