using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes;

/// <summary>
/// The stored predictions of models with continuous training, on their way into a dataset. They are written through
/// <see cref="IQualityStore"/>, which deletes none that a cycle has yet to collect.
/// </summary>
public interface IOutcomeRowStore
{
    /// <summary>Counting stops here.</summary>
    const int MaxCounted = 100_000;

    /// <summary>Returns the row that each report is about; null if its key is unknown. Keys are compared as values, like everywhere else.</summary>
    Task<KeyMatch?[]> FindByKeyAsync(
        string model,
        IReadOnlyList<KeyedReport> reports,
        CancellationToken cancellationToken
    );

    /// <summary>Returns one prediction for each recent case of some keys, each key's oldest first.</summary>
    Task<IReadOnlyList<KeyedPrediction>> FindCasesAsync(
        string model,
        IReadOnlyList<string> keys,
        CancellationToken cancellationToken
    );

    /// <summary>Gives an outcome to the oldest predictions that have none, and counts it. Of a case's predictions, only the latest gets it.</summary>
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

    /// <summary>Counts uncollected predictions, up to a limit.</summary>
    Task<long> CountAsync(
        string model,
        PredictionRange range,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Keeps the predictions of a period that no cycle has claimed from ever becoming rows, and from getting a default outcome.</summary>
    /// <param name="onlyWithoutKey">Whether that applies only to the open ones whose request had no key.</param>
    /// <returns>How many there were.</returns>
    Task<int> LeaveOutAsync(
        string model,
        DateTimeOffset from,
        DateTimeOffset before,
        bool onlyWithoutKey,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Claims the oldest uncollected outcomes of the predictions from before a time, and at any age those that were claimed before, as a
    /// corrected one was. They are in the order of their predictions.
    /// </summary>
    /// <param name="knownBy">New outcomes that arrived later stay.</param>
    Task<IReadOnlyList<OutcomeRow>> ClaimAsync(
        string model,
        DateTimeOffset before,
        DateTimeOffset knownBy,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Marks claimed rows as collected, except those whose outcome has changed since.</summary>
    Task CompleteAsync(
        string model,
        IReadOnlyList<OutcomeRow> rows,
        CancellationToken cancellationToken
    );

    /// <summary>Like <see cref="CompleteAsync"/>, for the rows of a label that the model does not predict now.</summary>
    Task SetAsideAsync(
        string model,
        IReadOnlyList<OutcomeRow> rows,
        CancellationToken cancellationToken
    );

    /// <summary>Lets cycles claim the rows again that were set aside, and have not expired.</summary>
    Task ReopenAsync(string model, CancellationToken cancellationToken);

    /// <summary>Deletes the predictions from before a time that have no outcome.</summary>
    Task ForgetUnreportedAsync(
        string model,
        DateTimeOffset before,
        CancellationToken cancellationToken
    );

    /// <summary>Adds to <see cref="RetrainingState.UnknownOutcomes"/>.</summary>
    Task CountUnknownAsync(string model, int outcomes, CancellationToken cancellationToken);

    /// <summary>Adds to <see cref="RetrainingState.AmbiguousOutcomes"/>.</summary>
    Task CountAmbiguousAsync(string model, int outcomes, CancellationToken cancellationToken);

    /// <summary>Adds to <see cref="RetrainingState.MismatchedOutcomes"/>.</summary>
    Task CountMismatchedAsync(string model, int outcomes, CancellationToken cancellationToken);

    Task<RetrainingState> GetStateAsync(string model, CancellationToken cancellationToken);

    /// <summary>Changes the state atomically, and returns the result. The function may be called more than once.</summary>
    Task<RetrainingState> ChangeStateAsync(
        string model,
        Func<RetrainingState, RetrainingState> change,
        CancellationToken cancellationToken
    );
}
