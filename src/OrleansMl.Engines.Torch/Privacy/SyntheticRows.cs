using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>Makes up inputs from a model's plan alone, to check the exported model without real rows.</summary>
internal sealed class SyntheticRows(ModelPlan plan) : IDatasetReader
{
    private const int Rows = TableLoader.RawRows;

    /// <summary>Returns tables with the rows in raw and preprocessed form, and without targets.</summary>
    public static TrainingTables Load(ModelPlan plan)
    {
        var manifest = new DatasetManifest
        {
            Id = new DatasetVersionId("synthetic", 1),
            Schema = [.. plan.Inputs.Select(input => input.Source!)],
            Shards =
            [
                new DatasetShard
                {
                    Artifact = default,
                    Rows = Rows,
                    Bytes = 0,
                    SinceVersion = 1,
                },
            ],
            Splits = new SplitPolicy(),
            Statistics =
            [
                new SplitStatistics
                {
                    Split = "train",
                    Rows = Rows,
                    Columns = [],
                },
            ],
            Rows = Rows,
            Bytes = 0,
        };
        // A representation is the one output that reads no target column.
        var withoutTargets = plan with
        {
            Heads = [plan.Heads[0] with { Type = FeatureType.Representation }],
        };
        return new TableLoader(new SyntheticRows(plan)).Load(
            withoutTargets,
            manifest,
            [""],
            CancellationToken.None
        );
    }

    public IEnumerable<DatasetBatch> ReadShard(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        bool withLines = false
    ) => [new DatasetBatch(Rows, new byte[Rows], [.. plan.Inputs.Select(CreateColumn)])];

    private ColumnBatch CreateColumn(InputPlan input)
    {
        var size = input.Source!.Shape.Aggregate(Rows, (product, side) => product * side);
        if (FindIntegerInput(input) is { } discrete && input.Transform is not ImageTransform)
            return new()
            {
                Vectors =
                    input.Transform is VectorTransform
                        ? Fill(_ => (float)discrete.NeutralValue())
                        : null,
                Numbers =
                    input.Transform is VectorTransform
                        ? null
                        : Fill(_ => (double)discrete.NeutralValue()),
            };

        return input.Source.Kind switch
        {
            ColumnKind.Number => new() { Numbers = Fill(i => CreateNumber(input.Transform, i)) },
            ColumnKind.Vector => new()
            {
                Vectors = Fill(i => (float)CreateNumber(input.Transform, i)),
            },
            ColumnKind.Image => new() { Pixels = Fill(i => (byte)(i * 37 % 251)) },
            ColumnKind.Boolean => new() { Booleans = Fill(i => i % 2 == 0) },
            ColumnKind.Text => new() { Texts = Fill(i => CreateText(input.Transform, i)) },
            _ => new() { Integers = Fill(i => CreateInteger(input.Transform, i)) },
        };

        T[] Fill<T>(Func<int, T> create) => [.. Enumerable.Range(0, size).Select(create)];
    }

    /// <summary>Returns the integer input of an imported graph that a feature fills. Arbitrary values there might be invalid indices.</summary>
    private GraphInput? FindIntegerInput(InputPlan feature) =>
        plan
            .Graph?.Inputs.SelectMany(input => Enumerable.Repeat(input, input.Features))
            .Zip(plan.Inputs)
            .FirstOrDefault(pair => pair.Second.Name == feature.Name && !pair.First.IsContinuous())
            .First;

    private static double CreateNumber(InputTransform transform, int index)
    {
        var (shift, scale) = transform switch
        {
            NumberTransform number => (number.Shift, number.Scale),
            VectorTransform vector => (vector.Shift[0], vector.Scale[0]),
            _ => (0.0, 1.0),
        };
        return double.IsFinite(scale) ? shift + (scale * Math.Sin(index)) : shift;
    }

    private static string CreateText(InputTransform transform, int index) =>
        transform switch
        {
            CategoryTransform category => category.Values[index % category.Values.Count],
            TagsTransform tags => tags.Values[index % tags.Values.Count],
            _ => $"example number {index}",
        };

    private static long CreateInteger(InputTransform transform, int index) =>
        transform switch
        {
            CategoryTransform { FromInteger: true } => long.Parse(
                CreateText(transform, index),
                CultureInfo.InvariantCulture
            ),
            NumberTransform => (long)CreateNumber(transform, index),
            DateTransform date => date.Shift,
            BinaryTransform => index % 2,
            _ => 0,
        };
}
