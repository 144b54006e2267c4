using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Durably stores prediction outcomes and their totals. Implemented by Storage; one contract suite runs against every implementation.</summary>
public interface IFeedbackStore
{
    /// <summary>Stores outcomes whose IDs are new to the model and adds them to the per-version totals, in one transaction.</summary>
    /// <returns>The number of new outcomes.</returns>
    Task<int> RecordAsync(
        string model,
        IReadOnlyList<FeedbackEntry> outcomes,
        CancellationToken cancellationToken
    );

    /// <summary>Replaces the values of stored outcomes, also in their totals, in one transaction.</summary>
    /// <returns>How many differed from the stored ones.</returns>
    Task<int> CorrectAsync(
        string model,
        IReadOnlyList<FeedbackEntry> outcomes,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the values of a canary by step and version.</summary>
    Task<IReadOnlyList<(int Step, int Version, SampleSummary Values)>> ReadStepsAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    );

    /// <summary>Reads an experiment's totals by version.</summary>
    Task<IReadOnlyList<OutcomeTally>> ReadAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes the outcome IDs of older predictions but keeps the totals.</summary>
    Task ForgetAsync(string model, DateTimeOffset before, CancellationToken cancellationToken);
}
