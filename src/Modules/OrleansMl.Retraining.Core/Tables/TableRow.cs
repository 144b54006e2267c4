using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Retraining.Core.Tables;

/// <summary>A row of the table that a user's training has read.</summary>
/// <param name="Time">Null unless the table has dates.</param>
/// <param name="Label">The table's own, even if the training left it out.</param>
public sealed record TableRow(
    long Position,
    string Key,
    TableRowState State,
    DateTimeOffset? Time,
    GroundTruth? Label,
    DateTimeOffset? KnownAt
)
{
    /// <summary>Orders the rows from the oldest to the newest.</summary>
    public (DateTimeOffset?, long) Order => (Time, Position);

    public bool IsLearned => State is TableRowState.Labeled or TableRowState.Defaulted;
}
