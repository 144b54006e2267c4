using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Labeling.Documents;

namespace OrleansMl.Labeling.Voters;

/// <summary>Reads votes that were computed elsewhere.</summary>
internal sealed class ColumnVoter(DatasetColumn column, string? abstain, LabelClasses classes)
    : Voter
{
    public override int Vote(
        IReadOnlyList<ColumnBatch> columns,
        Span<short> votes,
        CancellationToken cancellationToken
    )
    {
        classes.Convert(column, columns[0], abstain, votes);
        return 0;
    }
}
