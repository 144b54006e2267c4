using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Labeling.Active;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Search.ModelTypes;

/// <summary>A bounded sample of the training rows with at most a few classes. The classes of a numeric target are its quantiles.</summary>
internal sealed class LabeledSample
{
    private const int MaxRows = 3_000;
    private const int MaxClasses = 16;
    private const int Quantiles = 5;

    /// <summary>A submission waits for the sample, so a large table contributes only its first rows.</summary>
    private const int MaxScannedRows = 500_000;

    /// <summary>Bounds the stored size of the sampled rows.</summary>
    private const double MaxBytes = 16 << 20;

    private readonly Dictionary<string, (DatasetColumn Column, ColumnBatch Values)> _columns;

    public LabeledSample(
        DatasetManifest dataset,
        OutputFeatureConfig output,
        IReadOnlyList<string> inputs,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        var size = (int)
            Math.Clamp(MaxBytes * dataset.Rows / Math.Max(1, dataset.Bytes), MaxClasses, MaxRows);
        var classes = Draw(read([output.Column]), output.Type is FeatureType.Number, size);
        Rows =
        [
            .. classes.OrderBy(row => row.Key).Select((row, i) => new LabeledRow(i, row.Value)),
        ];

        DatasetColumn[] schema =
        [
            .. inputs.Select(name => dataset.Schema.First(column => column.Name == name)),
        ];
        List<DatasetBatch> parts = [];
        var first = 0;
        foreach (var batch in read(inputs))
        {
            parts.Add(BatchRows.Where(batch, schema, row => classes.ContainsKey(first + row)));
            first += batch.Rows;
            if (first >= MaxScannedRows)
                break;
        }

        _columns = schema
            .Index()
            .ToDictionary(
                column => column.Item.Name,
                column =>
                    (
                        column.Item,
                        ColumnBatch.Join(parts.ConvertAll(part => part.Columns[column.Index]))
                    )
            );
    }

    public IReadOnlyList<LabeledRow> Rows { get; }

    /// <summary>Encodes some of the sampled columns.</summary>
    public RowFeatures Encode(IReadOnlyList<string> columns) =>
        RowFeaturizer.Build(
            [.. columns.Select(name => _columns[name].Column)],
            [.. columns.Select(name => _columns[name].Values)],
            Rows.Count,
            keepsDigits: true
        );

    /// <summary>Returns the classes of the sampled rows by position. Each class has the same quota, so that a rare one is not missed.</summary>
    private static Dictionary<int, int> Draw(
        IEnumerable<DatasetBatch> targets,
        bool isNumber,
        int size
    )
    {
        var rows = targets
            .SelectMany(batch =>
                Enumerable.Range(0, batch.Rows).Select(row => TargetOf(batch, row, isNumber))
            )
            .Take(MaxScannedRows)
            .Index()
            .Where(row => row.Item is not null)
            .Select(row => (Position: row.Index, Value: row.Item!.Value))
            .ToList();
        var limits = isNumber ? QuantilesOf([.. rows.Select(row => row.Value)]) : null;
        var classes = rows.GroupBy(
                row => limits?.Count(limit => row.Value > limit) ?? row.Value,
                row => row.Position
            )
            .OrderByDescending(positions => positions.Count())
            .Take(MaxClasses)
            .ToList();
        return classes
            .SelectMany(
                (positions, label) =>
                    positions
                        .OrderBy(position => SplitAssigner.Mix((ulong)position))
                        .Take(size / classes.Count)
                        .Select(position => (position, label))
            )
            .ToDictionary();
    }

    private static double[] QuantilesOf(double[] values)
    {
        Array.Sort(values);
        return values.Length == 0
            ? []
            :
            [
                .. Enumerable
                    .Range(1, Quantiles - 1)
                    .Select(i => values[i * values.Length / Quantiles]),
            ];
    }

    private static double? TargetOf(DatasetBatch batch, int row, bool isNumber)
    {
        if (batch.Splits[row] != DatasetSplits.Train)
            return null;

        var column = batch.Columns[0];
        if (isNumber && column.Booleans is null)
            return SplitKeys.TimeOf(column, row);
        return SplitKeys.GroupOf(column, row) is { } code
            ? SplitAssigner.ToUnit(SplitAssigner.Mix(code))
            : null;
    }
}
