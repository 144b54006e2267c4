using OrleansMl.Core.Erasure.Links;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Erasure.Links;

/// <summary>Counts the rows of a table that an erasure keeps, although they may be the person's.</summary>
internal readonly record struct RowDoubts(long Doubtful, long Unreachable)
{
    public RowDoubts Add(RowVerdict verdict) =>
        Add(
            new RowDoubts(
                verdict is RowVerdict.Doubtful ? 1 : 0,
                verdict is RowVerdict.Unreachable ? 1 : 0
            )
        );

    public RowDoubts Add(RowDoubts other) =>
        new(Doubtful + other.Doubtful, Unreachable + other.Unreachable);

    /// <param name="noun">What the table's rows are called.</param>
    public void Report(ErasureAttempt attempt, string kind, string name, string noun)
    {
        if (Doubtful > 0)
            attempt.ReportDoubt(
                kind,
                name,
                $"{Plurals.Count(Doubtful, noun)} with the key of an erased row, which someone else may have too; erase them by their key"
            );
        if (Unreachable > 0)
            attempt.ReportDoubt(
                kind,
                name,
                $"{Plurals.Count(Unreachable, noun)} without {string.Join(" or ", attempt.Record.Columns)}, and no stored row says whose they are; append their cases to the model's training dataset, or erase the person's by their key. If none can be the person's, as with anonymous requests, declare them unrelated"
            );
    }
}
