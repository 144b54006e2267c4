using System.Runtime.InteropServices;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Reports;

namespace OrleansMl.Core.Tests.Reports;

/// <summary>A regression that is a formula of the numeric columns a, b and c.</summary>
internal sealed class ExplainedModel(Func<double, double, double, double> formula) : IReportModel
{
    private static readonly string[] Names = ["a", "b", "c"];

    /// <summary>Returns rows with the numbers first, first + 1 and so on, and their columns and target.</summary>
    public static ReportRows Rows(
        int first,
        int count,
        Func<int, (double A, double B, double C, double Y)> valuesOf
    )
    {
        var values = Enumerable.Range(first, count).Select(valuesOf).ToArray();
        return new ReportRows
        {
            Schema =
            [
                .. Names.Select(name => new DatasetColumn
                {
                    Name = name,
                    Kind = ColumnKind.Number,
                }),
            ],
            Columns =
            [
                new ColumnBatch { Numbers = [.. values.Select(row => row.A)] },
                new ColumnBatch { Numbers = [.. values.Select(row => row.B)] },
                new ColumnBatch { Numbers = [.. values.Select(row => row.C)] },
            ],
            Targets = [.. values.Select(row => row.Y)],
            RowNumbers = [.. Enumerable.Range(first, count).Select(row => (long)row)],
        };
    }

    public ReportContext Context(ReportRows training, ReportRows evaluated) =>
        new()
        {
            Version = new ModelVersionSnapshot
            {
                Id = new("m", 1),
                Onnx = ArtifactId.Of("m"u8),
                Lineage = new(),
                Signature = new()
                {
                    Inputs =
                    [
                        .. Names.Select(name => new TensorSignature
                        {
                            Name = name,
                            Datatype = "FP64",
                            Shape = [-1, 1],
                        }),
                    ],
                    Outputs = [],
                },
            },
            Model = this,
            Options = new() { Model = "m" },
            Features = evaluated.Schema,
            Label = "y",
            Training = training,
            TrainingPredictions = Predict(training),
            Evaluated = evaluated,
            Predictions = Predict(evaluated),
            RetrainingObstacle = "there is no worker",
        };

    public ReportPredictions Predict(ReportRows rows) => Predict(Encode(rows));

    public IReadOnlyList<InferenceTensor> Encode(ReportRows rows) =>
        [
            .. Names.Select(
                (name, i) =>
                    new InferenceTensor
                    {
                        Name = name,
                        Datatype = "FP64",
                        Shape = [rows.Count, 1],
                        Data = MemoryMarshal.AsBytes<double>(rows.Columns[i].Numbers).ToArray(),
                    }
            ),
        ];

    public ReportPredictions Predict(IReadOnlyList<InferenceTensor> inputs)
    {
        var columns = inputs
            .Select(input => MemoryMarshal.Cast<byte, double>(input.Data.Span).ToArray())
            .ToList();
        return new(
            [.. columns[0].Select((a, row) => formula(a, columns[1][row], columns[2][row]))],
            null,
            0
        );
    }
}
