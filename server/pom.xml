<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.meridian</groupId>
    <artifactId>meridian</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>meridian-server</artifactId>
  <name>Meridian server</name>
  <description>wires a node together: configuration, command line, admin port, metrics and start-up</description>

  <dependencies>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-engine</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-proto</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-raft-store</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-geo-router</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-control</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-queue</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-kafka-frontend</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-index</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-graphql</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-edge</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-management</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-resp-frontend</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-http</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-rest-frontend</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-console</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <!-- BoringSSL for Netty, which is faster than the JDK's TLS. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-trace</artifactId>
    </dependency>
    <!-- Uses the JDK sender below: OkHttp would pull in Kotlin. -->
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.opentelemetry</groupId>
          <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-sender-jdk</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>jul-to-slf4j</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-engine</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- For the audit log. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry.proto</groupId>
      <artifactId>opentelemetry-proto</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>**/version.properties</exclude>
        </excludes>
      </resource>
      <resource>
        <filtering>true</filtering>
        <directory>src/main/resources</directory>
        <includes>
          <include>**/version.properties</include>
        </includes>
      </resource>
    </resources>
    <!-- Builds the distribution in target/meridian: lib has all jars, native has this platform's libraries
         extracted from them, bin has the launcher, licenses has the notices of the bundled libraries,
         and the file "built" has the start time of the build. The file "no-console" says why the console was left out,
         if it was. -->
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/meridian/lib</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>add-the-libraries</id>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/meridian/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>find-the-commit</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>initialize</phase>
            <configuration>
              <exportAntProperties>true</exportAntProperties>
              <target>
                <!-- For version.properties. The explicit git-dir keeps a repository further up from being taken for ours. -->
                <exec dir="${project.basedir}/.." errorproperty="build.commit.error" executable="git" failifexecutionfails="false" outputproperty="build.commit">
                  <arg line="--git-dir=.git describe --always --dirty --abbrev=12 --exclude=*"/>
                </exec>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>remove-the-last-distribution</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <target>
                <!-- Otherwise an older version of a library would stay on the class path. -->
                <delete dir="${project.build.directory}/meridian"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>add-the-native-libraries-and-the-launcher</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <target>
                <!-- RocksDB's and Netty's names for this platform. On other platforms the JVM unpacks the libraries
                     at each start. -->
                <condition property="rocksdb.platform" value="linux64">
                  <os arch="amd64" name="linux"/>
                </condition>
                <condition property="rocksdb.platform" value="linux-aarch64">
                  <os arch="aarch64" name="linux"/>
                </condition>
                <condition property="rocksdb.platform" value="osx-x86_64">
                  <os arch="x86_64" family="mac"/>
                </condition>
                <condition property="rocksdb.platform" value="osx-arm64">
                  <os arch="aarch64" family="mac"/>
                </condition>
                <mkdir dir="${project.build.directory}/meridian/native"/>
                <unzip dest="${project.build.directory}/meridian/native">
                  <fileset dir="${project.build.directory}/meridian/lib" includes="rocksdbjni-*.jar"/>
                  <patternset includes="librocksdbjni-${rocksdb.platform}.*"/>
                </unzip>
                <unzip dest="${project.build.directory}/meridian/native">
                  <fileset dir="${project.build.directory}/meridian/lib" includes="netty-transport-native-epoll-*-${os.detected.classifier}.jar,netty-transport-native-io_uring-*-${os.detected.classifier}.jar,netty-tcnative-*-${os.detected.classifier}.jar"/>
                  <patternset includes="META-INF/native/*.so"/>
                  <mapper type="flatten"/>
                </unzip>
                <!-- Kafka's codecs, which could not be loaded from a temporary directory that is mounted noexec. -->
                <condition property="codecs.files" value="**/linux/amd64/*.so,**/Linux/x86_64/*.so">
                  <os arch="amd64" name="linux"/>
                </condition>
                <condition property="codecs.files" value="**/linux/aarch64/*.so,**/Linux/aarch64/*.so">
                  <os arch="aarch64" name="linux"/>
                </condition>
                <unzip dest="${project.build.directory}/meridian/native">
                  <fileset dir="${project.build.directory}/meridian/lib" includes="lz4-java-*.jar,snappy-java-*.jar,zstd-jni-*.jar"/>
                  <patternset includes="${codecs.files}"/>
                  <mapper type="flatten"/>
                </unzip>
                <copy file="${project.basedir}/src/main/licenses/kafka.txt" todir="${project.build.directory}/meridian/licenses"/>
                <copy file="${project.basedir}/src/main/licenses/libraries.txt" todir="${project.build.directory}/meridian/licenses"/>
                <unzip dest="${project.build.directory}/meridian/licenses">
                  <fileset dir="${project.build.directory}/meridian/lib" includes="meridian-console-*.jar"/>
                  <patternset includes="io/meridian/console/site/licenses.txt"/>
                  <mapper to="console.txt" type="merge"/>
                </unzip>
                <copy failonerror="false" file="${project.basedir}/../control-plane/console/target/omitted" quiet="true" tofile="${project.build.directory}/meridian/no-console"/>
                <copy file="${project.basedir}/../bin/meridian" todir="${project.build.directory}/meridian/bin"/>
                <copy file="${project.basedir}/../bin/jvm.args" todir="${project.build.directory}/meridian/bin"/>
                <copy file="${project.basedir}/../bin/upstash-fetch.mjs" todir="${project.build.directory}/meridian/bin"/>
                <chmod file="${project.build.directory}/meridian/bin/meridian" perm="755"/>
                <touch datetime="${maven.build.timestamp}" file="${project.build.directory}/meridian/built" pattern="yyyy-MM-dd'T'HH:mm:ssX"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
