namespace OrleansMl.Storage.Operations.Failovers;

/// <summary>The row of <c>oml_receipt</c> that a confirmed transaction wrote.</summary>
/// <param name="BeganAt">A timestamp before the transaction began.</param>
/// <param name="ConfirmedAt">A timestamp after it was committed.</param>
internal sealed record CommitReceipt(
    long Period,
    string Session,
    long Number,
    long BeganAt,
    long ConfirmedAt
);
