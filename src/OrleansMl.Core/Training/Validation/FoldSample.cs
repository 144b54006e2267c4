using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Training.Validation;

/// <summary>The training and validation rows on which a large table is cross-validated.</summary>
/// <param name="Positions">The rows' indices in the dataset, ascending.</param>
/// <param name="RowsBySplit">The number of rows in each split.</param>
public sealed record FoldSample(long[] Positions, IReadOnlyList<long> RowsBySplit)
{
    /// <summary>Sentences for the user on how the rows were drawn.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Returns a manifest whose statistics count only a sample's rows.</summary>
    public static DatasetManifest Restrict(
        DatasetManifest dataset,
        IReadOnlyList<long> rowsBySplit
    ) =>
        dataset with
        {
            Statistics =
            [
                .. dataset.Statistics.Select(split =>
                    split with
                    {
                        Rows = CountRows(split.Split, rowsBySplit),
                    }
                ),
            ],
        };

    private static long CountRows(string split, IReadOnlyList<long> rowsBySplit) =>
        DatasetSplits.TryParse(split, out var number) ? rowsBySplit[number] : 0;
}
