using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training.Online;
using OrleansMl.Core.Models;

namespace OrleansMl.Services.Training.Online;

/// <summary>An online run's persistent view of its model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OnlineState")]
internal sealed record OnlineState
{
    /// <summary>The versions that the run may replace with its present weights.</summary>
    [Id(0)]
    public required ServedVersions Seen { get; init; }

    /// <summary>The champion that it saw, or else the latest version that no rule rejected.</summary>
    [Id(1)]
    public int Served { get; init; }

    /// <summary>The run's own versions descend from its present start version if their number is higher than this.</summary>
    [Id(2)]
    public int OwnAfter { get; init; }

    /// <summary>See <see cref="RegistrationGuard.MovesChampion"/>.</summary>
    [Id(3)]
    public bool MovesChampion { get; init; }

    /// <summary>Earlier attempts have the weights of another start version, and may neither checkpoint nor register.</summary>
    [Id(4)]
    public int FirstAttempt { get; init; }

    /// <summary>The topic position at which an attempt without a checkpoint begins.</summary>
    [Id(5)]
    public required string Position { get; init; }

    /// <summary>The columns that a retraining added. An event without one was written for an earlier version.</summary>
    [Id(6)]
    public IReadOnlyList<string> NewColumns { get; init; } = [];

    /// <summary>The new columns that may be missing. They are required only until an event has had them.</summary>
    [Id(7)]
    public IReadOnlyList<string> NullableColumns { get; init; } = [];

    /// <summary>Why the run reads no events.</summary>
    [Id(8)]
    public string? PausedReason { get; init; }

    /// <summary>Why the run cannot learn from the latest events.</summary>
    [Id(9)]
    public string? EventProblem { get; init; }

    /// <summary>The number of events skipped as older than the start version.</summary>
    [Id(10)]
    public long OutdatedEvents { get; init; }

    /// <summary>The number of events skipped for lack of a new column.</summary>
    [Id(11)]
    public long IncompleteEvents { get; init; }

    /// <summary>Records the run's own registration, so that even an immediate rollback shows as a change.</summary>
    public OnlineState AfterRegistration(ModelVersionSnapshot version, string alias)
    {
        var number = version.Id.Version;
        // A resumed attempt repeats the registrations since its checkpoint.
        if (number <= Math.Max(Served, Seen.Aliased))
            return this;

        var moved = version.Promotion is { Promoted: true } promotion ? promotion.Alias : null;
        var champion = moved is PromotionPolicy.ChampionAlias ? number : Seen.Champion;
        return this with
        {
            Served = champion == 0 ? number : champion,
            Seen = new()
            {
                Champion = champion,
                Latest = champion == 0 ? number : 0,
                Aliased = moved == alias ? number : Seen.Aliased,
            },
        };
    }
}
