<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.meridian</groupId>
    <artifactId>meridian</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>meridian-console</artifactId>
  <name>Meridian console</name>
  <description>the web console, and the routes that serve its files</description>

  <dependencies>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-http</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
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
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <!-- As late as possible, so that compiling, the lint and unit tests do not need npm. -->
          <execution>
            <id>add-the-site</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <target>
                <!-- In MAVEN_OPTS, -Dconsole.skip sets an empty value. -->
                <condition else="build" property="site.mode" value="skip">
                  <matches pattern="^=(true)?$" string="=${console.skip}"/>
                </condition>
                <exec executable="${project.basedir}/../../build/console" outputproperty="site.output" resultproperty="site.status">
                  <arg value="optional"/>
                  <arg value="${site.mode}"/>
                </exec>
                <fail message="${site.output}">
                  <condition>
                    <not>
                      <equals arg1="${site.status}" arg2="0"/>
                    </not>
                  </condition>
                </fail>
                <condition else="verbose" property="site.level" value="warning">
                  <available file="${project.basedir}/target/omitted"/>
                </condition>
                <condition else=".sources" property="site.excludes" value="**">
                  <available file="${project.basedir}/target/omitted"/>
                </condition>
                <echo level="${site.level}" message="${site.output}"/>
                <delete dir="${project.build.outputDirectory}/io/meridian/console/site"/>
                <copy todir="${project.build.outputDirectory}/io/meridian/console/site">
                  <fileset dir="${project.basedir}/target/site" erroronmissingdir="false" excludes="${site.excludes}"/>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- The plugin does not notice that files are gone. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
