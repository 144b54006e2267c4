using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Retraining;

/// <summary>
/// The stored predictions of models with continuous training, on their way into a dataset. They are written through
/// <see cref="IQualityStore"/>, which deletes none that a cycle has yet to collect.
/// </summary>
public interface IOutcomeRowStore
{
    /// <summary>Counting stops here.</summary>
    const int MaxCounted = 100_000;

    /// <summary>Returns the row of each known key: the one that has an outcome, or else the latest.</summary>
    Task<IReadOnlyDictionary<string, (string Id, int Row)>> FindByKeyAsync(
        string model,
        IReadOnlyList<string> keys,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Applies corrections, outcomes that replace a default, and reports that an outcome is unobservable, in one transaction.
    /// </summary>
    /// <returns>A status for each outcome.</returns>
    Task<JoinStatus[]> ReviseAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    );

    /// <summary>Gives an outcome to the oldest predictions that have none, and counts it. Predictions that repeat a key get none.</summary>
    /// <param name="wait">Within this time, predictions with the same key are one case.</param>
    /// <returns>How many predictions were examined; 0 once none is left.</returns>
    Task<int> ApplyDefaultAsync(
        string model,
        DateTimeOffset before,
        TimeSpan wait,
        GroundTruth outcome,
        Func<IEnumerable<int>, Task<JoinContext>> createContext,
        CancellationToken cancellationToken
    );

    /// <summary>Counts the uncollected predictions from before a time, up to a limit.</summary>
    /// <param name="hasOutcome">Whether to count those with an outcome, or those without.</param>
    Task<long> CountAsync(
        string model,
        DateTimeOffset before,
        bool hasOutcome,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Returns whether many uncollected outcomes are all alike, while many predictions of the same period have none.</summary>
    Task<bool> HasOnlyOneOutcomeAsync(string model, CancellationToken cancellationToken);

    /// <summary>Claims the oldest uncollected outcomes, including those of an interrupted claim, in the order of their predictions.</summary>
    Task<IReadOnlyList<OutcomeRow>> ClaimAsync(
        string model,
        DateTimeOffset before,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Marks claimed rows as collected, except those whose outcome has changed since.</summary>
    Task CompleteAsync(
        string model,
        IReadOnlyList<OutcomeRow> rows,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes the predictions from before a time that have no outcome.</summary>
    Task ForgetUnreportedAsync(
        string model,
        DateTimeOffset before,
        CancellationToken cancellationToken
    );

    /// <summary>Adds to <see cref="RetrainingState.UnknownOutcomes"/>.</summary>
    Task CountUnknownAsync(string model, int outcomes, CancellationToken cancellationToken);

    Task<RetrainingState> GetStateAsync(string model, CancellationToken cancellationToken);

    /// <summary>Changes the state atomically, and returns the result. The function may be called more than once.</summary>
    Task<RetrainingState> ChangeStateAsync(
        string model,
        Func<RetrainingState, RetrainingState> change,
        CancellationToken cancellationToken
    );
}
