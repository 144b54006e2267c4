using OrleansMl.Contracts.Erasure;
using OrleansMl.Core.Erasure.Links;

namespace OrleansMl.Core.Erasure;

/// <summary>
/// The durable state of an erasure task. It is not the task's checkpoint, because every reader of a project can see that, and because
/// it outlives the task.
/// </summary>
/// <param name="Receipt">The receipt, which only describes the request until the task finishes.</param>
/// <param name="Retrain">Whether affected models are retrained.</param>
/// <param name="DeleteModels">Whether affected models are deleted.</param>
public sealed record ErasureState(ErasureReceipt Receipt, bool Retrain, bool DeleteModels)
{
    /// <summary>The stopped silos that the receipt does not wait for.</summary>
    public IReadOnlyList<string> RetiredSilos { get; init; } = [];

    /// <summary>The resources whose doubtful matches the requester has declared to be someone else's.</summary>
    public IReadOnlyList<string> Unrelated { get; init; } = [];

    /// <summary>Whether this task also erases the matches outside the named columns that its record only lists.</summary>
    public bool ErasesEverywhere { get; init; }

    /// <summary>The hashed keys of the erased rows; see <see cref="RowLinks"/>.</summary>
    public IDictionary<string, int> Links { get; init; } = new Dictionary<string, int>();

    /// <summary>The predictions for erased rows, by scored dataset version and its creation time.</summary>
    public IDictionary<string, ScoredPositions> Scored { get; init; } =
        new Dictionary<string, ScoredPositions>();

    /// <summary>The silos whose caches and unreferenced files are gone. Any other silo deletes them when it starts.</summary>
    public IReadOnlyList<string> CleanedSilos { get; init; } = [];

    /// <summary>The places whose erasure has begun.</summary>
    public IReadOnlyList<ErasurePlace> Begun { get; init; } = [];

    /// <summary>
    /// The dataset versions and topics that held the values, and until when. A rewrite leaves no other evidence of what was derived from
    /// the erased rows.
    /// </summary>
    public IDictionary<string, DateTimeOffset> Sources { get; init; } =
        new Dictionary<string, DateTimeOffset>();

    /// <summary>The affected model versions, by <c>name@version</c>.</summary>
    public IDictionary<string, AffectedModel> Models { get; init; } =
        new Dictionary<string, AffectedModel>();
}
