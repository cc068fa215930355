import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.bridge.PermittedOptions;
import io.vertx.ext.eventbus.bridge.tcp.TcpEventBusBridge;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.sockjs.SockJSBridgeOptions;
import io.vertx.ext.web.handler.sockjs.SockJSHandler;

/**
 * Runs Vert.x's two bridges to one event bus, on loopback, until its input ends. Arguments: the TCP port and the HTTP
 * port. Addresses that begin with {@code closed} are not permitted.
 */
final class VertxBridges {
    private VertxBridges() {}

    public static void main(String[] arguments) throws Exception {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        PermittedOptions open = new PermittedOptions().setAddressRegex("(?!closed).*");
        SockJSBridgeOptions options = new SockJSBridgeOptions()
                .addInboundPermitted(open)
                .addOutboundPermitted(open)
                .setPingTimeout(600_000);
        TcpEventBusBridge.create(vertx, options)
                .listen(Integer.parseInt(arguments[0]), "127.0.0.1")
                .await();
        Router router = Router.router(vertx);
        router.route("/eventbus/*").subRouter(SockJSHandler.create(vertx).bridge(options));
        vertx.createHttpServer()
                .requestHandler(router)
                .listen(Integer.parseInt(arguments[1]), "127.0.0.1")
                .await();
        System.out.println("ready");
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }
}
