using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Core.Datasets.Lakes;

/// <param name="Rest">The append of the rows that matched none. It may have no files.</param>
/// <param name="Schema">The dataset's columns, widened as the files need, followed by those that the files add.</param>
/// <param name="PersonalData">The flagged and treated ones among these columns.</param>
/// <param name="Files">For each stale row in order: the position of the file that has it, or <see cref="Gone"/>.</param>
public sealed record RowMatch(
    DatasetImportRequest Rest,
    IReadOnlyList<DatasetColumn> Schema,
    IReadOnlyList<PersonalColumn> PersonalData,
    ReadOnlyMemory<int> Files
)
{
    public const int Gone = -1;
}
