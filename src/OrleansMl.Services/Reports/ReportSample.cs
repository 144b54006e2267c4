using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Training;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Services.Reports;

/// <summary>A uniform sample of one split, drawn in a single pass.</summary>
internal sealed class ReportSample(
    DatasetManifest dataset,
    string split,
    int limit,
    int seed,
    ProbabilisticLabels? weakLabels = null
)
{
    /// <summary>Enough for 16 blocks, even if the split is one stretch of the dataset.</summary>
    private const double MinCandidates = 16 * ShardRuns.BlockRows;

    private SplitMix64 _random = new((ulong)seed);

    // As in training, test rows that labeling functions labeled are left out if people labeled enough others.
    private readonly ProbabilisticLabels? _humanOnly =
        split == "test" && weakLabels is { TestsOnHumanLabels: true } ? weakLabels : null;
    private readonly RunIndex _runs = new(dataset.Shards);
    private long? _total;
    private long _seen;
    private ulong? _firstQuery;

    /// <summary>The column whose rows are drawn together or not at all. The limit then holds only on average.</summary>
    public string? Query { get; init; }

    /// <summary>The rows to leave out; null to draw from all.</summary>
    public SeenShards? Learned { get; init; }

    /// <summary>The only rows to draw from, whatever their split; null to draw from the split.</summary>
    public JudgedRows? Only { get; init; }

    /// <summary>The fraction of the dataset's rows that <see cref="Draw"/> receives.</summary>
    public double ReadFraction { get; set; } = 1;

    /// <summary>The fraction of the dataset's blocks that holds enough rows to draw from.</summary>
    public double NeededFraction => Math.Min(1, MinCandidates / Math.Max(1, EstimateTotal()));

    public List<long> RowNumbers { get; } = [];

    public List<ColumnBatch[]> Parts { get; } = [];

    public int[] Draw(DatasetBatch batch, List<DatasetColumn> columns, long first)
    {
        _total ??= (long)(ReadFraction * EstimateTotal());
        var total = _total.Value;
        var source = columns.FindIndex(column => column.Name == _humanOnly?.Source);
        var query = columns.FindIndex(column => column.Name == Query);
        List<int> drawn = [];
        foreach (
            var row in batch.RowsOf(split == RowSelection.All || Only is not null ? null : split)
        )
        {
            if (Only?.Contains(first + row) == false)
                continue;
            if (Learned?.Contains(_runs.At(first + row), batch.Splits[row]) == true)
                continue;
            if (_humanOnly?.IsScored(batch.Columns[source], row) == false)
                continue;
            if (!(query < 0 ? DrawRow(total) : DrawQuery(batch.Columns[query], row, total)))
                continue;
            drawn.Add(row);
            RowNumbers.Add(first + row);
        }
        return [.. drawn];
    }

    /// <summary>Returns the drawn rows, whose targets are still 0.</summary>
    public ReportRows ToRows(List<DatasetColumn> schema) =>
        new()
        {
            Schema = schema,
            Columns =
            [
                .. schema.Select((_, i) => ColumnBatch.Join(Parts.ConvertAll(part => part[i]))),
            ],
            Targets = new double[RowNumbers.Count],
            RowNumbers = [.. RowNumbers],
        };

    /// <summary>Returns the rows that have a ground truth.</summary>
    public ReportRows Label(List<DatasetColumn> schema, ReportTarget target, OutputReader reader)
    {
        if (Parts.Count == 0)
            return ReportRows.Empty;

        var rows = ToRows(schema);
        var groundTruth = rows.Columns[rows.IndexOf(target.Truth.Name)];
        double[] targets =
        [
            .. RowNumbers.Select((_, row) => reader.ReadGroundTruth(groundTruth, row)),
        ];
        rows = rows with { Targets = targets };

        int[] labeled =
        [
            .. Enumerable.Range(0, rows.Count).Where(row => double.IsFinite(targets[row])),
        ];
        return labeled.Length == rows.Count ? rows : rows.Take(labeled);
    }

    private long EstimateTotal()
    {
        var rows = RowSelection.CountRows(dataset, split);
        var total = Only?.Count ?? _humanOnly?.HumanTestRows ?? rows;
        return Learned is null
            ? total
            : (long)(
                total
                * (
                    (double)RowSelection.EstimateUnlearned(Learned, dataset, split)
                    / Math.Max(1, rows)
                )
            );
    }

    private bool DrawRow(long total)
    {
        var left = Math.Max(1, total - _seen);
        _seen++;
        return _random.NextBelow(left) < limit - RowNumbers.Count;
    }

    private bool DrawQuery(ColumnBatch queries, int row, long total)
    {
        // Always drawing the first query keeps a sample of a few large ones from being empty.
        var query = SplitKeys.GroupOf(queries, row) ?? 0;
        _firstQuery ??= query;
        var random = new SplitMix64(query ^ ((ulong)seed << 32));
        return query == _firstQuery || random.NextBelow(total) < limit;
    }
}
