<!-- The clients of AMQP and Kafka log each lost connection, which would bury the report. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="com.rabbitmq" level="OFF"/>
  <logger name="org.apache.qpid" level="OFF"/>
  <logger name="org.apache.kafka" level="OFF"/>
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
