namespace OrleansMl.Core.Outcomes.History;

/// <summary>
/// Reads a model's stored predictions at a bounded cost. If there are more than a limit, it takes some from all over their period,
/// whatever their outcomes. Unobservable ones are left out, and so are those whose key belongs to another prediction.
/// </summary>
public interface IPredictionSamples
{
    /// <summary>Returns the predictions since a time, whether they were collected or not, oldest first.</summary>
    Task<IReadOnlyList<StoredCase>> ReadCasesAsync(
        string model,
        DateTimeOffset since,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the predictions since a time that no cycle has claimed, with their inputs, oldest first. An open one has no truth.</summary>
    Task<IReadOnlyList<OutcomeRow>> ReadYoungAsync(
        string model,
        DateTimeOffset since,
        int limit,
        CancellationToken cancellationToken
    );
}
