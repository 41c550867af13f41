// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.compare.measure.Figure;
import io.meridian.bench.compare.measure.FigureTest;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.plan.PlanTest;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class BarChartTest {
    private static final Plan PLAN = PlanTest.plan(List.of(Row.GET, Row.SET, Row.SET_ALONE));

    @Test
    void barsAreProportionalWithinEachRowAndShowSettingsAndRatios() throws Exception {
        Document svg = chart(Map.of(
                Load.SET.of(Peer.MERIDIAN), FigureTest.withSetting(20_000, "1 generator thread"),
                Load.SET.of(Peer.VALKEY_REPLICATED), FigureTest.of(40_000),
                Load.SET_ALONE.of(Peer.MERIDIAN), FigureTest.of(0.1),
                Load.SET_ALONE.of(Peer.ETCD), FigureTest.of(1)));

        assertThat(elements(svg, "rect"))
                .extracting(bar -> bar.getAttribute("width"))
                .containsExactly("145", "290", "29", "290");
        assertThat(elements(svg, "text"))
                .extracting(Element::getTextContent)
                .contains("20.0 k/s (1 generator thread)", "Valkey always + 2 replicas", "0.50 ×", "0.10 ×")
                .filteredOn(text -> text.endsWith("(lower is better)"))
                .hasSize(1);
    }

    @Test
    void omitsRowsWithoutAComparisonAndEscapesTheCaption() throws Exception {
        Document svg = chart(Map.of(Load.GET.of(Peer.MERIDIAN), FigureTest.of(1)));

        assertThat(elements(svg, "rect")).isEmpty();
        assertThat(elements(svg, "text")).extracting(Element::getTextContent).containsExactly("2 cores <R&D>");
    }

    private static Document chart(Map<FigureKey, Figure> figures) throws Exception {
        String svg = BarChart.svg(PLAN, figures, List.of("2 cores <R&D>"));
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(svg)));
    }

    private static List<Element> elements(Document svg, String tag) {
        NodeList nodes = svg.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> (Element) nodes.item(i))
                .toList();
    }
}
