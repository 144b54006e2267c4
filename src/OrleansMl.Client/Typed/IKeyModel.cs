using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Client.Typed;

/// <summary>The model of one customer, store or sensor. Thread-safe.</summary>
/// <typeparam name="TRow">The class of an event.</typeparam>
public interface IKeyModel<in TRow>
{
    /// <summary>Stores an event durably, and returns once predictions for the key reflect it.</summary>
    /// <param name="row">The event, with its actual value.</param>
    /// <param name="id">An event with a known ID is not learned again. Default: a new ID.</param>
    /// <param name="cancellationToken">Cancels the wait. The event may still be learned.</param>
    /// <exception cref="OrleansMlException">The row does not fit the learner, or the cluster did not respond.</exception>
    Task<LearnResult> LearnAsync(
        TRow row,
        string? id = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Predicts a row without learning it. A detector also scores the row's value.</summary>
    /// <exception cref="OrleansMlException">The row does not fit the learner, or the cluster did not respond.</exception>
    Task<KeyPrediction> PredictAsync(TRow row, CancellationToken cancellationToken = default);

    /// <summary>Predicts 1 to 1,000 rows in one call, such as the candidates for a recommendation.</summary>
    /// <exception cref="OrleansMlException">A row does not fit the learner, or the cluster did not respond.</exception>
    Task<IReadOnlyList<KeyPrediction>> PredictManyAsync(
        IEnumerable<TRow> rows,
        CancellationToken cancellationToken = default
    );

    /// <summary>Predicts a row, with its <see cref="KeyPrediction.Contributions"/>.</summary>
    /// <exception cref="OrleansMlException">The row does not fit the learner, or the cluster did not respond.</exception>
    Task<KeyPrediction> ExplainAsync(TRow row, CancellationToken cancellationToken = default);

    /// <summary>Makes the key forget its events, in all learners of the topic.</summary>
    /// <exception cref="OrleansMlException">The learner does not exist, or the cluster did not respond.</exception>
    Task ResetAsync(CancellationToken cancellationToken = default);
}
