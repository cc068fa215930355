<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ssXXX} %-5level %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.sluice" level="INFO"/>
  <!-- Connectors report the failures of their libraries, in one line and without secrets. -->
  <root level="${sluice.libraries.log:-OFF}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
