using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Search.Probes;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Updates.Numbers;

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

    /// <summary>Bounds the stored size of the rows whose words are counted.</summary>
    private const double MaxCountedBytes = 64 << 20;

    private readonly Dictionary<string, (DatasetColumn Column, ColumnBatch Values)> _columns;
    private readonly (DatasetColumn Column, ColumnBatch Values) _evidence;

    public LabeledSample(
        DatasetManifest dataset,
        OutputFeatureConfig output,
        IReadOnlyList<string> texts,
        IReadOnlyList<string> others,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        string[] inputs = [.. texts, .. others];
        var size = (int)
            Math.Clamp(MaxBytes * dataset.Rows / Math.Max(1, dataset.Bytes), MaxClasses, MaxRows);
        var byClass = Classify(read([output.Column]), output.Type is FeatureType.Number);
        var classes = Draw(byClass, size);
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

        var counted = Draw(
            byClass,
            (int)Math.Min(int.MaxValue, MaxCountedBytes * dataset.Rows / Math.Max(1, dataset.Bytes))
        );
        var width = Math.Max(1, byClass.Count);
        _evidence = (
            new DatasetColumn
            {
                Name = "evidence",
                Kind = ColumnKind.Vector,
                Shape = [width],
            },
            new ColumnBatch
            {
                Vectors = ScoreWords(parts, read(inputs), counted, texts.Count, width),
            }
        );
    }

    public IReadOnlyList<LabeledRow> Rows { get; }

    /// <summary>Encodes some of the sampled columns.</summary>
    public RowFeatures Encode(IReadOnlyList<string> columns) =>
        Encode(columns.Select(name => _columns[name]).ToList());

    /// <summary>Encodes the given columns, and what the rows outside the sample say of each row's words.</summary>
    public RowFeatures EncodeWithEvidence(IReadOnlyList<string> columns) =>
        Encode([_evidence, .. columns.Select(name => _columns[name])]);

    private RowFeatures Encode(List<(DatasetColumn Column, ColumnBatch Values)> columns) =>
        RowFeaturizer.Build(
            columns.ConvertAll(each => each.Column),
            columns.ConvertAll(each => each.Values),
            Rows.Count,
            keepsDigits: true
        );

    /// <summary>Returns sampled rows × classes. No row with the inputs of a sampled one is counted, because a copy would reveal its class.</summary>
    private static float[] ScoreWords(
        List<DatasetBatch> sample,
        IEnumerable<DatasetBatch> all,
        Dictionary<int, int> labels,
        int texts,
        int classes
    )
    {
        var sampled = RowsOf(sample).Select(HashOf).ToHashSet();
        var evidence = new WordEvidence(classes);
        foreach (var (position, row) in RowsOf(all).Take(MaxScannedRows).Index())
        {
            if (labels.TryGetValue(position, out var label) && !sampled.Contains(HashOf(row)))
                evidence.Add(TextsOf(row), label);
        }
        return [.. RowsOf(sample).SelectMany(row => evidence.Score(TextsOf(row)))];

        IEnumerable<string?> TextsOf((DatasetBatch Batch, int Row) at) =>
            at.Batch.Columns.Take(texts).Select(column => column.Texts![at.Row]);

        static IEnumerable<(DatasetBatch Batch, int Row)> RowsOf(
            IEnumerable<DatasetBatch> batches
        ) =>
            batches.SelectMany(batch =>
                Enumerable.Range(0, batch.Rows).Select(row => (batch, row))
            );

        static ulong HashOf((DatasetBatch Batch, int Row) at) =>
            at
                .Batch.Columns.Where(column =>
                    column is { Vectors: null, Pixels: null, Tensors: null }
                )
                .Aggregate(0UL, (hash, column) =>
                    SplitMix64.Hash(hash ^ (SplitKeys.GroupOf(column, at.Row) ?? 0))
                );
    }

    /// <summary>Returns the positions of the training rows of each class.</summary>
    private static List<IGrouping<double, int>> Classify(
        IEnumerable<DatasetBatch> targets,
        bool isNumber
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
        return rows.GroupBy(
                row => limits?.Count(limit => row.Value > limit) ?? row.Value,
                row => row.Position
            )
            .OrderByDescending(positions => positions.Count())
            .Take(MaxClasses)
            .ToList();
    }

    /// <summary>Returns the classes of the sampled rows by position. Each class has the same quota, so that a rare one is not missed.</summary>
    private static Dictionary<int, int> Draw(List<IGrouping<double, int>> classes, int size) =>
        classes
            .SelectMany(
                (positions, label) =>
                    positions
                        .OrderBy(position => SplitMix64.Hash((ulong)position))
                        .Take(size / classes.Count)
                        .Select(position => (position, label))
            )
            .ToDictionary();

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
            ? SplitMix64.ToUnit(SplitMix64.Hash(code))
            : null;
    }
}
