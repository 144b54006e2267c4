using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Manual.Ledger;
using OrleansMl.Services.Operations;

namespace OrleansMl.Labeling.Manual;

/// <summary>What a silo caches to label one dataset version with one labeling version. All of it can be rebuilt. The mutable members belong to <see cref="Turns"/>.</summary>
internal sealed class LabelingWorkspace(ResolvedLabeling resolved, RowIndex index)
{
    public ResolvedLabeling Resolved { get; } = resolved;

    public LabelingSnapshot Labeling => Resolved.Labeling;

    public DatasetManifest Dataset => Resolved.Dataset;

    public RowIndex Index { get; } = index;

    /// <summary>The columns that people see: all but known labels and votes, which would sway them.</summary>
    public IReadOnlyList<DatasetColumn> Shown { get; } = ShownColumns(resolved);

    public Turns Turns { get; } = new();

    /// <summary>The candidates and examples of active learning.</summary>
    public FeatureSample? Sample { get; set; }

    /// <summary>The entries on which the functions conflict, once they have been requested.</summary>
    public Task<int[]>? Conflicts { get; set; }

    /// <summary>The entries that each person was last offered, so that people who work at the same time get different rows.</summary>
    public Dictionary<string, (DateTimeOffset At, int[] Entries)> Offers { get; } = [];

    /// <summary>The cross-validated probabilities of the last review, by entry, with the class that the entry had then.</summary>
    public Dictionary<int, (int Class, float[] Probabilities)> HeldOut { get; set; } = [];

    /// <summary>Returns how many rows of the shown columns fit into some memory, at least one.</summary>
    public int RowsWithin(long bytes) =>
        (int)Math.Clamp(bytes / Math.Max(1, Shown.Sum(BytesOf)), 1, int.MaxValue);

    private static long BytesOf(DatasetColumn column) =>
        column.Kind switch
        {
            ColumnKind.Image => column.Shape.Aggregate(1L, (size, side) => size * side),
            ColumnKind.ImageFile => LabelingImages.ShownBytes,
            ColumnKind.Vector => 4L * column.Shape[0],
            _ => 16,
        };

    private static DatasetColumn[] ShownColumns(ResolvedLabeling resolved)
    {
        var hidden = LabelingColumns.LeftOut(resolved.Labeling).ToHashSet();
        return [.. resolved.Dataset.Schema.Where(column => !hidden.Contains(column.Name))];
    }
}
