using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Rows;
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
    private SplitMix64 _random = new((ulong)seed);

    // As in training, test rows that labeling functions labeled are left out if people labeled enough others.
    private readonly ProbabilisticLabels? _humanOnly =
        split == "test" && weakLabels is { TestsOnHumanLabels: true } ? weakLabels : null;
    private long _seen;

    public List<long> RowNumbers { get; } = [];

    public List<ColumnBatch[]> Parts { get; } = [];

    public int[] Draw(DatasetBatch batch, List<DatasetColumn> columns, long first)
    {
        var total = _humanOnly?.HumanTestRows ?? RowSelection.CountRows(dataset, split);
        var source = columns.FindIndex(column => column.Name == _humanOnly?.Source);
        List<int> drawn = [];
        foreach (var row in batch.RowsOf(split == RowSelection.All ? null : split))
        {
            if (_humanOnly?.IsScored(batch.Columns[source], row) == false)
                continue;
            if (_random.NextBelow(Math.Max(1, total - _seen++)) >= limit - RowNumbers.Count)
                continue;
            drawn.Add(row);
            RowNumbers.Add(first + row);
        }
        return [.. drawn];
    }

    /// <summary>Returns the rows that have a ground truth.</summary>
    public ReportRows Label(List<DatasetColumn> schema, ReportTarget target, OutputReader reader)
    {
        if (Parts.Count == 0)
            return ReportRows.Empty;

        List<ColumnBatch> columns =
        [
            .. schema.Select((_, i) => ColumnBatch.Join(Parts.ConvertAll(part => part[i]))),
        ];
        var groundTruth = columns[schema.FindIndex(column => column.Name == target.Truth.Name)];
        double[] targets =
        [
            .. RowNumbers.Select((_, row) => reader.ReadGroundTruth(groundTruth, row)),
        ];
        var rows = new ReportRows
        {
            Schema = schema,
            Columns = columns,
            Targets = targets,
            RowNumbers = [.. RowNumbers],
        };

        int[] labeled =
        [
            .. Enumerable.Range(0, rows.Count).Where(row => double.IsFinite(targets[row])),
        ];
        return labeled.Length == rows.Count ? rows : rows.Take(labeled);
    }
}
