using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Rows;

namespace OrleansMl.Core.Tests.Reports;

public sealed class OutputReaderTests
{
    [Fact]
    public void Logits_become_probabilities_and_an_unknown_label_gets_none()
    {
        var reader = Reader(ColumnKind.Text, ["cat", "dog"], width: 2);
        var labels = new ColumnBatch { Texts = ["dog", "bird", null] };

        double[] truths =
        [
            .. Enumerable.Range(0, 3).Select(row => reader.ReadGroundTruth(labels, row)),
        ];
        var predictions = reader.Read([Scores(2, 0, MathF.Log(3), 5, 5)]);

        Assert.Equal([1, 2, double.NaN], truths);
        Assert.Equal([1, 0], predictions.Values);
        Assert.Equal(
            [0.25, 0.75, 0, 0.5, 0.5, 0],
            predictions.Probabilities!.Select(p => Math.Round(p, 6))
        );
    }

    [Fact]
    public void A_single_probability_belongs_to_the_second_class_and_booleans_match_zero_and_one()
    {
        var reader = Reader(ColumnKind.Boolean, ["0", "1"], width: 1);
        var labels = new ColumnBatch { Booleans = [true, false] };

        var predictions = reader.Read([Scores(1, 0.75f, 0.25f)]);

        Assert.Equal(
            (1, 0),
            (reader.ReadGroundTruth(labels, 0), reader.ReadGroundTruth(labels, 1))
        );
        Assert.Equal([1, 0], predictions.Values);
        Assert.Equal([0.25, 0.75, 0.75, 0.25], predictions.Probabilities!);
    }

    [Fact]
    public void Booleans_match_classes_that_are_named_in_another_language()
    {
        var reader = Reader(ColumnKind.Boolean, ["Ja", "Nein"], width: 2);
        var labels = new ColumnBatch { Booleans = [true, false] };

        Assert.Equal(
            (0, 1),
            (reader.ReadGroundTruth(labels, 0), reader.ReadGroundTruth(labels, 1))
        );
    }

    [Theory]
    [InlineData(1, 39, 2)]
    [InlineData(3, 40, 3)]
    public void A_few_unexpected_labels_do_not_make_a_binary_model_multiclass(
        int strays,
        int kept,
        int classes
    )
    {
        var reader = Reader(ColumnKind.Text, ["cat", "dog"], width: 2);
        var all = Enumerable.Range(0, 40).ToArray();
        var labels = new ColumnBatch { Texts = [.. all.Select(i => i < strays ? "dgo" : "dog")] };
        List<ReportRows> samples =
        [
            ReportRows.Empty with
            {
                Targets = [.. all.Select(row => reader.ReadGroundTruth(labels, row))],
                RowNumbers = [.. all.Select(row => (long)row)],
            },
        ];

        var stray = UnexpectedLabels.Remove(reader, samples);

        Assert.Equal(kept, samples[0].Count);
        Assert.Equal(40 - kept, stray?.Rows ?? 0);
        Assert.Equal(classes, reader.Read([Scores(2, 0.5f, 0.5f)]).Probabilities!.Length);
    }

    [Fact]
    public void A_second_category_output_never_gets_the_classes_of_the_first()
    {
        string[] names = ["first", "second"];
        var version = new ModelVersionSnapshot
        {
            Id = new ModelVersionId("m", 1),
            Onnx = default,
            Lineage = new ModelLineage { Config = "model: m" },
            Signature = new ModelSignature
            {
                Inputs = [],
                Outputs =
                [
                    .. names.SelectMany<string, TensorSignature>(name =>
                        [
                            new()
                            {
                                Name = name,
                                Datatype = "BYTES",
                                Shape = [-1],
                            },
                            new()
                            {
                                Name = $"{name}_probabilities",
                                Datatype = "FP32",
                                Shape = [-1, 2],
                            },
                        ]
                    ),
                ],
                ClassLabels = ["high", "low"],
            },
        };
        var evaluation = new Evaluation
        {
            Split = "train",
            Examples = 1,
            Metrics = new Dictionary<string, double>(),
            Outputs = new Dictionary<string, OutputSummary>
            {
                ["second"] = new() { Classes = ["low", "mid"] },
            },
        };

        Assert.Equal(["high", "low"], ClassesOf(version, "first"));
        Assert.Equal(
            ["low", "mid"],
            ClassesOf(version with { Evaluations = [evaluation] }, "second")
        );
        Assert.Throws<InvalidInputException>(() => ClassesOf(version, "second"));

        static IReadOnlyList<string> ClassesOf(ModelVersionSnapshot model, string output)
        {
            var truth = new DatasetColumn { Name = output, Kind = ColumnKind.Text };
            return new OutputReader(model, new ReportTarget(output, truth, null, [])).Classes;
        }
    }

    private static OutputReader Reader(ColumnKind truth, string[] classes, int width)
    {
        var version = new ModelVersionSnapshot
        {
            Id = new ModelVersionId("m", 1),
            Onnx = default,
            Lineage = new ModelLineage(),
            Signature = new ModelSignature
            {
                Inputs = [],
                Outputs =
                [
                    new TensorSignature
                    {
                        Name = "scores",
                        Datatype = "FP32",
                        Shape = [-1, width],
                    },
                ],
                ClassLabels = classes,
            },
        };
        return new OutputReader(
            version,
            new ReportTarget("scores", new DatasetColumn { Name = "y", Kind = truth }, null, [])
        );
    }

    private static InferenceTensor Scores(int width, params float[] values) =>
        new()
        {
            Name = "scores",
            Datatype = "FP32",
            Shape = [values.Length / width, width],
            Data = MemoryMarshal.AsBytes(values.AsSpan()).ToArray(),
        };
}
