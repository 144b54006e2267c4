using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Reports.Membership;
using OrleansMl.Core.Reports.Performance;
using OrleansMl.Core.Reports.Robustness;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.FineTuning;
using OrleansMl.Engines.Torch.Tests.Training;
using TorchSharp;
using static OrleansMl.Engines.Torch.Tests.Reports.ReportBench;

namespace OrleansMl.Engines.Torch.Tests.Reports;

/// <summary>Reports on imported and fine-tuned ONNX graphs.</summary>
public sealed class GraphReportTests
{
    private const string Gradients = "integrated_gradients";
    private const string Fit =
        "trainer: { epochs: 12, batch_size: 10, optimizer: { learning_rate: 0.02 } }";

    [Theory]
    [InlineData("binary", "above")]
    [InlineData("category", "side")]
    [InlineData("number", "sum")]
    public void A_networks_exported_file_gets_the_attributions_and_attacks_of_the_network(
        string type,
        string label
    )
    {
        using var bench = new ReportBench(Points(), label);
        var (network, imported) = bench.Train(
            $$"""
            input_features: [{ name: a, type: number }, { name: b, type: number }, { name: v, type: vector }]
            output_features: [{ name: {{label}}, type: {{type}} }]
            combiner: { hidden: [6], activation: tanh }
            {{Fit}}
            """
        );

        var (expected, actual) = (Analyze(network), Analyze(imported));

        Assert.NotNull(imported.Graph);
        foreach (var column in (string[])["score", "baseline_score", "a", "b", "v"])
            AssertClose(
                Column(expected, Gradients, column),
                Column(actual, Gradients, column),
                1e-3
            );
        AssertSameAttacks(expected, actual, type == "number" ? "mae" : "accuracy");
    }

    [Fact]
    public void A_graph_that_converts_bytes_to_floats_gets_the_pixel_gradients_of_its_network()
    {
        using var bench = new ReportBench(Examples.Corners(60, 0, 20), "label");
        var (network, imported) = bench.Train(
            """
            input_features: [{ name: image, type: image, encoder: { type: cnn, channels: [4], hidden: [], batch_norm: false } }]
            output_features: [{ name: label, type: category }]
            trainer: { epochs: 3, batch_size: 10, optimizer: { learning_rate: 0.02 } }
            """
        );

        var (expected, actual) = (Analyze(network), Analyze(imported));

        foreach (var column in (string[])[Gradients, "saliency"])
            AssertClose(
                Column(expected, "pixel_attributions", column),
                Column(actual, "pixel_attributions", column),
                2e-2
            );
        AssertSameAttacks(expected, actual, "accuracy");
    }

    [Fact]
    public void The_saliency_of_an_imported_graph_equals_finite_differences_and_an_unused_input_has_none()
    {
        using var bench = new ReportBench(
            Examples.Corners(30, 0, 20).Number("extra", row => row),
            "label"
        );
        var file = TinyGraph
            .Convolutional(Examples.Side, 4)
            .WithUnusedInput("extra")
            .Import(bench.Training, signature =>
                signature with
                {
                    Inputs = [signature.Inputs[0] with { Column = "image" }, signature.Inputs[1]],
                    ClassLabels = ["0", "1", "2", "3"],
                }
            );
        var context = bench.Import(file);

        var report = Analyze(context);

        var row = Array.IndexOf(
            context.Evaluated.RowNumbers,
            (long)Column(report, Gradients, "row_number")[0]
        );
        var inputs = context.Model.Encode(context.Evaluated.Take([row]));
        using var session = TrainingBench.Reference.Load(file.OnnxPath, file.Signature);
        double[] differences =
        [
            .. Enumerable
                .Range(0, Examples.Side * Examples.Side)
                .Select(pixel => Math.Abs(Logit(pixel, 0.1f) - Logit(pixel, -0.1f)) / 0.2 * 255),
        ];
        AssertClose(
            differences,
            Column(report, "pixel_attributions", "saliency")[..differences.Length],
            5e-2
        );
        Assert.Equal(Logit(0, 0), Column(report, Gradients, "score")[0], 1e-4);
        Assert.All(Column(report, Gradients, "extra"), value => Assert.Equal(0, value));
        Assert.Equal(0, Metric(report, "pgd_accuracy"));

        // Batches are sized by the activations, of which the ReLU's alone are 800 floats.
        using var model = GraphModel.Create(
            context.Graph!.Plan,
            TrainableGraph.Read(() => File.OpenRead(file.OnnxPath)),
            seed: 0,
            torch.CPU
        );
        using var batch = new Batch(
            2,
            [torch.zeros(2, Examples.Side, Examples.Side, 1), torch.zeros(2, 1)],
            []
        );
        Assert.InRange(
            model.MeasureInputGradientBytes(batch),
            800 * sizeof(float),
            4_000 * sizeof(float)
        );

        double Logit(int pixel, float change)
        {
            var data = inputs[0].Data.ToArray();
            MemoryMarshal.Cast<byte, float>(data.AsSpan())[pixel] += change;
            var logits = session.Run([inputs[0] with { Data = data }, inputs[1]], ["logits"])[0];
            return MemoryMarshal.Cast<byte, float>(logits.Data.Span)[
                (int)context.Predictions.Values[row]
            ];
        }
    }

    [Theory]
    [InlineData(3, -1, "")]
    [InlineData(3, 1, "lora: 2")]
    [InlineData(null, -1, "")]
    public void The_token_that_decides_the_label_gets_the_largest_attribution_and_padding_gets_none(
        int? scores,
        int batch,
        string settings
    )
    {
        using var bench = new ReportBench(TinyGraph.Texts(new MemoryDataset(60, 0, 24)), "label");
        var (tuned, imported) = bench.Train(
            $"input_features: all\noutput_features: [{{ name: label, type: category }}]\nstart_from: imported\n{Fit}\n{settings}",
            TinyGraph.Encoder(scores, batch: batch).Import(bench.Training)
        );

        var report = WriteAll(tuned);

        var (ids, values) = (
            Column(report, "token_attributions", "token_id"),
            Column(report, "token_attributions", Gradients)
        );
        var totals = Enumerable
            .Range(0, TinyGraph.Tokens)
            .Select(position => values.Chunk(TinyGraph.Tokens).Sum(row => row[position]))
            .ToList();
        Assert.All(totals.Skip(1), total =>
            Assert.True(totals[0] > 3 * Math.Abs(total), string.Join(", ", totals))
        );
        Assert.All(ids.Zip(values), token => Assert.Equal(token.First == 0, token.Second == 0));
        Assert.Equal(
            Column(report, Gradients, "input_ids")[0],
            values[..TinyGraph.Tokens].Sum(),
            1e-6
        );
        Assert.InRange(Metric(report, "ig_completeness_error"), 0, 1e-2);
        AssertClose(
            values,
            Column(Write(imported, new GradientSection()), "token_attributions", Gradients),
            1e-4
        );

        Assert.InRange(Metric(report, "accuracy"), 0.75, 1);
        Assert.Equal(0, Metric(report, "unused_features"));
        AssertNote(report, "as masks or integers: 'attention_mask'");
        AssertNote(report, "were not attacked: 'input_ids', 'attention_mask'");
        Assert.DoesNotContain(report.Notes, note =>
            note.Contains("rejects", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("binary", "above")]
    [InlineData("number", "sum")]
    public void Each_column_of_a_fine_tuned_matrix_input_gets_its_own_attribution(
        string type,
        string label
    )
    {
        using var bench = new ReportBench(Points(), label);
        var (tuned, _) = bench.Train(
            $$"""
            input_features: [{ name: a, type: number }, { name: c, type: number }]
            output_features: [{ name: {{label}}, type: {{type}} }]
            start_from: imported
            {{Fit}}
            """,
            TinyGraph.Table(3).Import(bench.Training)
        );

        var report = WriteAll(tuned);

        // The targets do not depend on c.
        Assert.True(
            Column(report, Gradients, "a").Sum(Math.Abs)
                > 3 * Column(report, Gradients, "c").Sum(Math.Abs)
        );
        Assert.InRange(Metric(report, "ig_completeness_error"), 0, 1e-3);
        Assert.InRange(Metric(report, "membership_auc"), 0.3, 0.7);
        AssertNote(report, "would not resemble this fine-tuned version");
        var suffix = type == "number" ? "mae" : "accuracy";
        Assert.NotEqual(Metric(report, $"clean_{suffix}"), Metric(report, $"pgd_{suffix}"));
    }

    [Fact]
    public void A_value_that_the_graph_imputes_gets_no_attribution()
    {
        using var bench = new ReportBench(
            Points().Number("gappy", row => row % 4 == 0 ? double.NaN : Math.Sqrt(row)),
            "sum"
        );
        var (_, imported) = bench.Train(
            "input_features: [{ name: a, type: number }, { name: gappy, type: number }]\noutput_features: [{ name: sum, type: number }]\ncombiner: { hidden: [4], activation: tanh }\n"
                + Fit
        );

        var report = Analyze(imported);

        Assert.All(
            Column(report, Gradients, "row_number").Zip(Column(report, Gradients, "gappy")),
            row => Assert.Equal(row.First % 4 == 0, row.Second == 0)
        );
        Assert.InRange(Metric(report, "ig_completeness_error"), 0, 1e-3);
        Assert.True(Metric(report, "pgd_mae") > Metric(report, "clean_mae"));
    }

    [Theory]
    [InlineData("Binarizer", "ai.onnx.ml", "Binarizer")]
    [InlineData("Tanh", "", "would not describe the served model")]
    public void A_report_says_why_it_cannot_differentiate_a_graph(
        string middle,
        string domain,
        string reason
    )
    {
        using var bench = new ReportBench(Points(), "sum");
        var context = bench.Import(
            TinyGraph
                .Table(1, middle, domain)
                .Import(bench.Training, signature =>
                    signature with
                    {
                        Inputs = [signature.Inputs[0] with { Columns = ["a", "b"] }],
                    }
                )
        );
        if (context.Graph is { } graph)
            context = context with
            {
                Graph = graph with
                {
                    Served = graph.Served with
                    {
                        Values = [.. graph.Served.Values.Select(value => value * 1.01)],
                    },
                },
            };

        var report = Analyze(context);

        Assert.Equal(
            2,
            report.Notes.Count(note =>
                note.StartsWith("Skipped", StringComparison.Ordinal)
                && note.Contains(reason, StringComparison.Ordinal)
            )
        );
        Assert.DoesNotContain(report.Metrics, metric =>
            metric.Name is "pgd_mae" or "ig_completeness_error"
        );
    }

    [Fact]
    public void A_fraction_among_token_IDs_is_rejected_instead_of_truncated()
    {
        using var bench = new ReportBench(TinyGraph.Texts(new MemoryDataset(6, 0, 6)), "label");
        var context = bench.Import(
            TinyGraph
                .Encoder(3)
                .Import(bench.Training, signature =>
                    signature with
                    {
                        ClassLabels = ["ant", "bee", "cat"],
                    }
                )
        );
        var rows = context.Evaluated.Take([0, 1]);
        rows.Columns[0].Vectors![^1] = 2.5f;

        var error = Assert.Throws<InvalidInputException>(() => context.Model.Predict(rows));

        Assert.Contains("'input_ids' contains 2.5, expected an integer", error.Message);
    }

    private static MemoryDataset Points()
    {
        return new MemoryDataset(80, 0, 40)
            .Number("a", row => Draw(row, 0))
            .Number("b", row => 100 + (10 * Draw(row, 1)))
            .Number("c", row => Draw(row, 2))
            .Vector("v", 2, row => [(float)Draw(row, 3), (float)Draw(row, 4)])
            .Boolean("above", row => Draw(row, 0) > 0)
            .Text("side", row => Draw(row, 0) > 0.3 ? "right"
                : Draw(row, 1) > 0 ? "top"
                : "bottom")
            .Number("sum", row => 50 + (8 * Draw(row, 0)) + Draw(row, 3));

        static double Draw(int row, int column) =>
            Math.Sin((row + 1.0) * (row + 2) * (column + 1.37));
    }

    private static ReportSection Analyze(ReportContext context) =>
        Write(context, new GradientSection(), new RobustnessSection());

    private static ReportSection WriteAll(ReportContext context) =>
        Write(
            context,
            new PerformanceSection(),
            new DebuggingSection(),
            new InterpretabilitySection([]),
            new GradientSection(),
            new RobustnessSection(),
            new MembershipSection()
        );

    private static void AssertNote(ReportSection report, string text) =>
        Assert.Contains(report.Notes, note => note.Contains(text, StringComparison.Ordinal));

    private static void AssertSameAttacks(
        ReportSection expected,
        ReportSection actual,
        string suffix
    )
    {
        Assert.NotEqual(Metric(expected, $"clean_{suffix}"), Metric(expected, $"pgd_{suffix}"));
        foreach (var attack in (string[])["fgsm", "pgd"])
            Assert.Equal(
                Metric(expected, $"{attack}_{suffix}"),
                Metric(actual, $"{attack}_{suffix}"),
                1e-3
            );
    }

    private static void AssertClose(double[] expected, double[] actual, double fraction)
    {
        var largest = expected.Max(Math.Abs);
        Assert.True(largest > 0);
        Assert.Equal(expected.Length, actual.Length);
        Assert.InRange(
            expected.Zip(actual, (a, b) => Math.Abs(a - b)).Max() / largest,
            0,
            fraction
        );
    }
}
