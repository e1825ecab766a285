<configuration>
  <!-- In the JAR too, for when no -Dlogback.configurationFile names another. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %logger{0} - %msg%n%ex</pattern>
    </encoder>
  </appender>
  <!-- For JRaft's errors: the exception in the same line, without its stack trace. -->
  <appender name="BRIEF" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %logger{0} - %replace(%msg: %ex{0}){':?\s*(\n(?s:.*))?$', ''}%n%nopex</pattern>
    </encoder>
  </appender>
  <!-- For failures of JRaft's threads, which are unexpected. One that is about to ask for votes while the node stops
       always fails, and is left out. -->
  <appender name="THREADS" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%replace(%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %logger{0} - %msg%n%ex){'(?s).*: Client service is uninitialized\..*', ''}%nopex</pattern>
    </encoder>
  </appender>
  <logger name="io.trivet" level="${trivet.log:-INFO}"/>
  <!-- JRaft warns of every attempt to reach a node that is down, with a stack trace each time. LagMonitor says it once, and
       Leadership who leads. What stays is the errors that nothing else tells of: of its files, and of its threads. -->
  <logger name="com.alipay" level="OFF" additivity="false">
    <appender-ref ref="BRIEF"/>
  </logger>
  <logger name="log" level="OFF"/>
  <logger name="com.alipay.sofa.jraft.core.FSMCallerImpl" level="ERROR"/>
  <logger name="com.alipay.sofa.jraft.storage" level="ERROR"/>
  <logger name="com.alipay.sofa.jraft.util" level="ERROR" additivity="false">
    <appender-ref ref="THREADS"/>
  </logger>
  <!-- The archive's messages name the causes. Those of the SDK and its HTTP client may quote credentials. -->
  <logger name="software.amazon.awssdk" level="OFF"/>
  <logger name="org.apache.hc" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
