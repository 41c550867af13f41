<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.meridian</groupId>
  <artifactId>meridian</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>Meridian</name>
  <description>A Redis-compatible, strongly consistent, geo-distributed datastore</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>testkit</module>
    <module>proto</module>
    <module>core/lua</module>
    <module>core/engine</module>
    <module>core/metadata</module>
    <module>core/index</module>
    <module>raft-store</module>
    <module>geo-router</module>
    <module>core/http</module>
    <module>control-plane/console</module>
    <module>resp-frontend</module>
    <module>rest-frontend</module>
    <module>services/graphql</module>
    <module>services/edge</module>
    <module>control-plane/control</module>
    <module>services/queue</module>
    <module>kafka-frontend</module>
    <module>control-plane/management</module>
    <module>server</module>
    <module>integration-tests</module>
    <module>chaos-tests</module>
    <module>simulation</module>
    <module>bench</module>
    <module>k8s</module>
  </modules>

  <properties>
    <lucene.version>10.6.0</lucene.version>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
    <java.release>25</java.release>
    <!-- The profile no-lint overrides these two. -->
    <warnings.fail>true</warnings.fail>
    <error.prone>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-.*/.* -Xep:MissingCasesInEnumSwitch:ERROR -Xep:UnusedVariable:ERROR -Xep:MissingOverride:ERROR -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</error.prone>
    <errorprone.version>2.50.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <jspecify.version>1.0.1</jspecify.version>
    <palantir.version>2.89.0</palantir.version>
    <spotless.check.skip>false</spotless.check.skip>
    <netty.version>4.2.21.Final</netty.version>
    <grpc.version>1.85.1</grpc.version>
    <grpc.plugin.version>1.83.0</grpc.plugin.version>
    <protobuf.version>4.36.2</protobuf.version>
    <jmh.version>1.37</jmh.version>
    <jackson.version>2.22.4</jackson.version>
    <kafka.version>4.4.0</kafka.version>
    <rocksdb.version>10.10.1.1</rocksdb.version>
    <!-- Modules append their own options. Read by Surefire and Failsafe. -->
    <test.jvm>--enable-native-access=ALL-UNNAMED -Dcom.google.protobuf.use_unsafe_pre22_gencode=true -Djraft.byte_buf.size=1048576 -XX:+UseG1GC ${test.compilers}</test.jvm>
    <!-- Most tests start nodes and wait, so the C2 compiler would only take CPU time from them. -->
    <test.compilers>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</test.compilers>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- One Netty version for RESP, HTTP and gRPC, in the series that grpc-netty is built with. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- gRPC: the transport between nodes. -->
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Jackson: JSON for the REST frontend. YAML is parsed by SnakeYAML directly. -->
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- AWS SDK: backups to S3 and S3-compatible stores. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>2.59.7</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- OpenTelemetry: exports traces. -->
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>1.68.0</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- JUnit: all tests. -->
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>6.1.3</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- protobuf: messages between nodes, including JRaft's own. -->
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <!-- OTLP messages: tests decode traces as a collector would. -->
      <dependency>
        <groupId>io.opentelemetry.proto</groupId>
        <artifactId>opentelemetry-proto</artifactId>
        <version>1.11.0-alpha</version>
      </dependency>
      <!-- jspecify: the nullness annotations that NullAway checks. -->
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <!-- Bouncy Castle: reads key and certificate files, and provides the CA for `bin/meridian certs`. -->
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>1.87</version>
      </dependency>
      <!-- Structured Fields (RFC 8941): parses the headers of signed REST requests. -->
      <dependency>
        <groupId>org.greenbytes.http</groupId>
        <artifactId>structured-fields</artifactId>
        <version>0.4</version>
      </dependency>
      <!-- SOFAJRaft: the Raft implementation. Our gRPC transport replaces Bolt and its dependencies. -->
      <dependency>
        <groupId>com.alipay.sofa</groupId>
        <artifactId>jraft-core</artifactId>
        <version>1.4.1</version>
        <exclusions>
          <exclusion>
            <groupId>com.alipay.sofa</groupId>
            <artifactId>bolt</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.ow2.asm</groupId>
            <artifactId>asm</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- RocksDB: migrates the logs of earlier releases, which JRaft stored in it. -->
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <!-- Kafka's own wire protocol and group coordinator. Neither is a public API, so an upgrade needs the long suite. -->
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-group-coordinator</artifactId>
        <version>${kafka.version}</version>
        <exclusions>
          <exclusion>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-metadata</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-storage</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-server</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-group-coordinator-api</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-coordinator-common</artifactId>
        <version>${kafka.version}</version>
        <exclusions>
          <exclusion>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-metadata</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-storage</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-server</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-server-common</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <!-- Kafka's codecs decompress what clients send, so they are kept newer than Kafka requires. -->
      <dependency>
        <groupId>at.yawk.lz4</groupId>
        <artifactId>lz4-java</artifactId>
        <version>1.14.1</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>1.1.10.12</version>
      </dependency>
      <!-- Kafka's group coordinator needs a registry of this library, in the version that Kafka uses. -->
      <dependency>
        <groupId>com.yammer.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>2.2.0</version>
      </dependency>
      <!-- RE2/J: Kafka's dialect of regular expressions, in the version that Kafka uses. -->
      <dependency>
        <groupId>com.google.re2j</groupId>
        <artifactId>re2j</artifactId>
        <version>1.8</version>
      </dependency>
      <!-- slf4j: the logging interface of every module. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>2.0.20</version>
      </dependency>
      <!-- jul-to-slf4j: routes gRPC's java.util.logging output into the same log. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jul-to-slf4j</artifactId>
        <version>2.0.20</version>
      </dependency>
      <!-- logback: the logging backend, only in the server. -->
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>1.6.8</version>
      </dependency>
      <!-- SnakeYAML: parses the configuration into a node tree, so that errors can name their line. -->
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>2.7</version>
      </dependency>
      <!-- picocli: the command line of bin/meridian. -->
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>4.7.7</version>
      </dependency>
      <!-- Micrometer: metrics, rendered for Prometheus. -->
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>1.17.3</version>
      </dependency>
      <!-- Prometheus' text format, for one database's metrics. Keep it at the version that Micrometer uses. -->
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>1.7.0</version>
      </dependency>
      <!-- Caffeine, gRPC and Guava each ask for another version. -->
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${errorprone.version}</version>
      </dependency>
      <!-- Caffeine: the edge node's cache. -->
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>3.2.4</version>
      </dependency>
      <!-- graphql-java asks for an older version than the S3 client. -->
      <dependency>
        <groupId>org.reactivestreams</groupId>
        <artifactId>reactive-streams</artifactId>
        <version>1.0.4</version>
      </dependency>
      <!-- graphql-java: parses, validates and executes GraphQL requests. -->
      <dependency>
        <groupId>com.graphql-java</groupId>
        <artifactId>graphql-java</artifactId>
        <version>26.2</version>
      </dependency>
      <!-- Lucene: the search indexes. -->
      <dependency>
        <groupId>org.apache.lucene</groupId>
        <artifactId>lucene-core</artifactId>
        <version>${lucene.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.lucene</groupId>
        <artifactId>lucene-analysis-common</artifactId>
        <version>${lucene.version}</version>
      </dependency>
      <!-- HdrHistogram: latencies in bench. -->
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>2.2.2</version>
      </dependency>
      <!-- JMH: microbenchmarks of the engine. -->
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <!-- ArchUnit: tests the module dependencies and the purity of the engine. -->
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>1.5.0</version>
      </dependency>
      <!-- AssertJ: assertions with descriptive failure messages. -->
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>3.27.7</version>
      </dependency>
      <!-- Jazzer: coverage-guided fuzzing of the parsers. -->
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer</artifactId>
        <version>0.30.0</version>
      </dependency>
      <!-- Jedis: a real Redis client for the tests. -->
      <dependency>
        <groupId>redis.clients</groupId>
        <artifactId>jedis</artifactId>
        <version>8.0.2</version>
      </dependency>
      <!-- Lettuce: a second client, which pipelines commands over one connection. -->
      <dependency>
        <groupId>io.lettuce</groupId>
        <artifactId>lettuce-core</artifactId>
        <version>7.9.0.RELEASE</version>
      </dependency>
      <!-- Redisson: tests of locks, semaphores and queues built on scripts and pub/sub. -->
      <dependency>
        <groupId>org.redisson</groupId>
        <artifactId>redisson</artifactId>
        <version>4.8.0</version>
      </dependency>
      <!-- Testcontainers: nodes in containers for the chaos tests. -->
      <dependency>
        <groupId>org.testcontainers</groupId>
        <artifactId>testcontainers</artifactId>
        <version>2.0.5</version>
      </dependency>
      <!-- fabric8: typed Kubernetes objects, to validate the manifests without a server. -->
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>kubernetes-client</artifactId>
        <version>7.4.0</version>
      </dependency>
      <!-- Typed models for the chart's Prometheus operator and cert-manager objects. -->
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>openshift-model-monitoring</artifactId>
        <version>7.4.0</version>
      </dependency>
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>certmanager-model</artifactId>
        <version>7.4.0</version>
      </dependency>
      <dependency>
        <groupId>com.cronutils</groupId>
        <artifactId>cron-utils</artifactId>
        <version>9.2.1</version>
      </dependency>
      <!-- Compress and encrypt backups. -->
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>1.5.7-28</version>
      </dependency>
      <dependency>
        <groupId>com.google.crypto.tink</groupId>
        <artifactId>tink</artifactId>
        <version>1.24.0</version>
        <exclusions>
          <!-- Only its JSON keysets need this, and gRPC brings a newer version. -->
          <exclusion>
            <groupId>com.google.code.gson</groupId>
            <artifactId>gson</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- OpenID Connect. Tests also verify the queue's signatures with the second. -->
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>oauth2-oidc-sdk</artifactId>
        <version>11.39</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>10.10</version>
      </dependency>
      <!-- Tests only: an independent verifier of the queue's signatures. -->
      <dependency>
        <groupId>com.standardwebhooks</groupId>
        <artifactId>standardwebhooks</artifactId>
        <version>1.3.0</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <repositories>
    <!-- This repository holds only a stand-in parent POM; see the comment in that file. -->
    <repository>
      <id>in-tree</id>
      <url>file://${maven.multiModuleProjectDirectory}/build/maven</url>
    </repository>
  </repositories>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.14.1</version>
          <configuration>
            <release>${java.release}</release>
            <showWarnings>true</showWarnings>
            <failOnWarning>${warnings.fail}</failOnWarning>
            <parameters>true</parameters>
            <compilerArgs>
              <!-- Disabled warnings: annotations that no processor claims (such as jspecify's), serialVersionUID
                   (exceptions are Serializable, but nothing is serialized), and oddities in the class files of
                   libraries. -->
              <arg>-Xlint:all,-processing,-serial,-classfile</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
              <arg>${error.prone}</arg>
              <!-- The -J options apply when Maven runs on another JDK and forks javac; otherwise see
                   .mvn/jvm.config. A forked javac exits before the C2 compiler pays off. -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseParallelGC</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
              <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
              <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path>
                <groupId>com.google.errorprone</groupId>
                <artifactId>error_prone_core</artifactId>
                <version>${errorprone.version}</version>
              </path>
              <path>
                <groupId>com.uber.nullaway</groupId>
                <artifactId>nullaway</artifactId>
                <version>${nullaway.version}</version>
              </path>
            </annotationProcessorPaths>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.4</version>
          <configuration>
            <argLine>${test.jvm}</argLine>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.5.4</version>
          <configuration>
            <argLine>${test.jvm}</argLine>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.xolstice.maven.plugins</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>0.6.1</version>
          <configuration>
            <protocArtifact>com.google.protobuf:protoc:${protobuf.version}:exe:${os.detected.classifier}</protocArtifact>
            <pluginId>grpc-java</pluginId>
            <pluginArtifact>io.grpc:protoc-gen-grpc-java:${grpc.plugin.version}:exe:${os.detected.classifier}</pluginArtifact>
            <!-- Otherwise every build would recompile the code that depends on them. -->
            <checkStaleness>true</checkStaleness>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <pom>
              <includes>
                <include>pom.xml</include>
                <include>*/pom.xml</include>
                <include>*/*/pom.xml</include>
              </includes>
              <excludes>
                <exclude>target/**</exclude>
              </excludes>
              <sortPom>
                <expandEmptyElements>false</expandEmptyElements>
                <keepBlankLines>true</keepBlankLines>
                <nrOfIndentSpace>2</nrOfIndentSpace>
              </sortPom>
            </pom>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8.6,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <bannedDependencies>
                  <excludes>
                    <exclude>com.alipay.sofa:bolt</exclude>
                    <exclude>com.alipay.sofa:hessian</exclude>
                    <exclude>com.caucho:hessian</exclude>
                    <exclude>com.alipay.sofa.common:sofa-common-tools</exclude>
                    <exclude>io.netty:netty-all</exclude>
                    <exclude>io.grpc:grpc-netty-shaded</exclude>
                    <exclude>org.projectlombok:lombok</exclude>
                    <exclude>org.springframework:*</exclude>
                    <exclude>commons-logging:commons-logging</exclude>
                    <exclude>org.apache.logging.log4j:log4j-core</exclude>
                  </excludes>
                </bannedDependencies>
                <banDuplicatePomDependencyVersions/>
                <requireUpperBoundDeps/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>say-where-the-format-is-not-checked</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>verify</phase>
            <configuration>
              <target unless="format.is.checked">
                <property environment="env"/>
                <property name="format.left.out" value="LEFT OUT: the format check: the formatter needs Maven to run on a JDK 25, or on Linux on amd64"/>
                <fail message="${format.left.out}">
                  <condition>
                    <equals arg1="${env.CI}" arg2="true"/>
                  </condition>
                </fail>
                <echo level="warning" message="${format.left.out}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
    <extensions>
      <!-- Detects the platform, to select the protoc binary. -->
      <extension>
        <groupId>kr.motd.maven</groupId>
        <artifactId>os-maven-plugin</artifactId>
        <version>1.7.1</version>
      </extension>
    </extensions>
  </build>
  <profiles>
    <!-- -Dsuite=short skips the tests tagged "long" and runs those tagged "scaled" at a small size. -Dsuite=long
         runs only these two kinds, at full size. Without the property, every test runs at full size. -->
    <profile>
      <id>short-suite</id>
      <activation>
        <property>
          <name>suite</name>
          <value>short</value>
        </property>
      </activation>
      <properties>
        <excludedGroups>long</excludedGroups>
      </properties>
    </profile>
    <profile>
      <id>long-suite</id>
      <activation>
        <property>
          <name>suite</name>
          <value>long</value>
        </property>
      </activation>
      <properties>
        <groups>long | scaled</groups>
      </properties>
    </profile>
    <!-- A run of tests that build/dev has compiled before. The phase test-compile then only lets Maven find the modules'
         classes. Each run has its own files, so several can run at a time. -->
    <profile>
      <id>compiled-tests</id>
      <activation>
        <property>
          <name>test.run</name>
        </property>
      </activation>
      <properties>
        <protoc.skip>true</protoc.skip>
        <enforcer.skip>true</enforcer.skip>
        <maven.antrun.skip>true</maven.antrun.skip>
        <exec.skip>true</exec.skip>
        <tempDir>surefire-${test.run}</tempDir>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-resources-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <skipMain>true</skipMain>
                <skip>true</skip>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <reportsDirectory>${project.build.directory}/surefire-reports/${test.run}</reportsDirectory>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <reportsDirectory>${project.build.directory}/failsafe-reports/${test.run}</reportsDirectory>
                <summaryFile>${project.build.directory}/failsafe-reports/${test.run}/failsafe-summary.xml</summaryFile>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Error Prone takes three quarters of the compile time, so a build that only runs the program leaves it out. -->
    <profile>
      <id>no-lint</id>
      <properties>
        <warnings.fail>false</warnings.fail>
        <error.prone>-nowarn</error.prone>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
    </profile>
    <!-- Enabled only where needed, because it warns about every module that is built in parallel. -->
    <profile>
      <id>toolchain</id>
      <activation>
        <jdk>!25</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-toolchains-plugin</artifactId>
            <version>3.2.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>select-jdk-toolchain</goal>
                </goals>
                <configuration>
                  <version>[25,26)</version>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The formatter parses with the compiler of Maven's JVM. If that JVM is older than the source level, the
         formatter's native build is used, which includes its own parser. -->
    <profile>
      <id>format-in-process</id>
      <activation>
        <jdk>[25,)</jdk>
      </activation>
      <properties>
        <format.is.checked>true</format.is.checked>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <inherited>false</inherited>
            <configuration>
              <java>
                <includes>
                  <include>*/src/*/java/**/*.java</include>
                  <include>*/*/src/*/java/**/*.java</include>
                </includes>
                <licenseHeader>
                  <content>// SPDX-License-Identifier: Apache-2.0</content>
                </licenseHeader>
                <palantirJavaFormat>
                  <version>${palantir.version}</version>
                </palantirJavaFormat>
              </java>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>check</goal>
                </goals>
                <phase>verify</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>format-native</id>
      <activation>
        <jdk>(,25)</jdk>
        <os>
          <name>Linux</name>
          <arch>amd64</arch>
        </os>
      </activation>
      <properties>
        <format.is.checked>true</format.is.checked>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <inherited>false</inherited>
            <configuration>
              <java>
                <includes>
                  <include>*/src/*/java/**/*.java</include>
                  <include>*/*/src/*/java/**/*.java</include>
                </includes>
                <licenseHeader>
                  <content>// SPDX-License-Identifier: Apache-2.0</content>
                </licenseHeader>
                <nativeCmd>
                  <name>palantir-java-format</name>
                  <pathToExe>${project.build.directory}/tools/palantir-java-format</pathToExe>
                  <arguments>
                    <argument>--palantir</argument>
                    <argument>--skip-reflowing-long-strings</argument>
                    <argument>-</argument>
                  </arguments>
                </nativeCmd>
              </java>
            </configuration>
            <executions>
              <!-- Only the POMs; the Java code is checked below. -->
              <execution>
                <goals>
                  <goal>check</goal>
                </goals>
                <phase>verify</phase>
                <configuration>
                  <java combine.self="override"/>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>fetch-formatter</id>
                <goals>
                  <goal>copy</goal>
                </goals>
                <phase>initialize</phase>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>com.palantir.javaformat</groupId>
                      <artifactId>palantir-java-format-native</artifactId>
                      <version>${palantir.version}</version>
                      <classifier>nativeImage-linux-glibc_x86-64</classifier>
                      <type>bin</type>
                      <destFileName>palantir-java-format</destFileName>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/tools</outputDirectory>
                  <useBaseVersion>true</useBaseVersion>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>3.2.0</version>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>make-formatter-executable</id>
                <goals>
                  <goal>run</goal>
                </goals>
                <phase>initialize</phase>
                <configuration>
                  <target>
                    <chmod file="${project.build.directory}/tools/palantir-java-format" perm="755"/>
                  </target>
                </configuration>
              </execution>
              <!-- Checks all files in one process; Spotless would start one per file. -->
              <execution>
                <id>check-format</id>
                <goals>
                  <goal>run</goal>
                </goals>
                <phase>verify</phase>
                <configuration>
                  <skip>${spotless.check.skip}</skip>
                  <target>
                    <apply executable="${project.build.directory}/tools/palantir-java-format" parallel="true" resultproperty="format.result">
                      <arg value="--palantir"/>
                      <!-- Matches the other profile. With reflowing, the two formatters indent some strings
                           differently. -->
                      <arg value="--skip-reflowing-long-strings"/>
                      <arg value="--dry-run"/>
                      <arg value="--set-exit-if-changed"/>
                      <fileset dir="${project.basedir}" includes="*/src/*/java/**/*.java,*/*/src/*/java/**/*.java"/>
                    </apply>
                    <fail message="These files are not formatted: run 'mvn -N initialize spotless:apply'.">
                      <condition>
                        <not>
                          <equals arg1="${format.result}" arg2="0"/>
                        </not>
                      </condition>
                    </fail>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
