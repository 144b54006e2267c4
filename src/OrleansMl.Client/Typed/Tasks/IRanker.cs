using OrleansMl.Contracts;

namespace OrleansMl.Client.Typed.Tasks;

/// <summary>Orders candidates by their relevance. Thread-safe; share one instance.</summary>
/// <typeparam name="TRow">Your class, which describes one candidate for one query.</typeparam>
public interface IRanker<TRow>
{
    /// <summary>Returns the candidates of one query, the best first. Equal scores keep their order.</summary>
    /// <exception cref="InvalidInputException">The class or a value does not match the model.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task<IReadOnlyList<Ranked<TRow>>> RankAsync(
        IReadOnlyList<TRow> candidates,
        CancellationToken cancellationToken = default
    );

    /// <summary>Reports a candidate's true relevance grade, from 0 to 30, to quality monitoring.</summary>
    /// <returns>False, with a logged warning, if the report came too late or the prediction was not stored.</returns>
    Task<bool> ReportOutcomeAsync(
        string? predictionId,
        int relevance,
        CancellationToken cancellationToken = default
    );
}
