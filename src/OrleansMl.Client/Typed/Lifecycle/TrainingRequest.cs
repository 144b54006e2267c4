using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>What <see cref="ModelTraining"/> needs to know of a class and its task.</summary>
internal sealed record TrainingRequest
{
    public required string Model { get; init; }

    public required string Dataset { get; init; }

    /// <summary>The class's fingerprint, from <see cref="Fingerprints.OfClass(Type)"/>.</summary>
    public required string RowClass { get; init; }

    public required DatasetImportOptions Import { get; init; }

    /// <summary>Writes the training configuration for a dataset reference. Equal options must give equal text.</summary>
    public required Func<string, string> Document { get; init; }

    /// <summary>Throws <see cref="Contracts.InvalidInputException"/> if the class does not fit a version.</summary>
    public required Action<ModelDescription> Check { get; init; }

    /// <summary>Creates what a new run needs besides its dataset. It is called after the rows were read.</summary>
    public Func<string, CancellationToken, Task>? BeforeRun { get; init; }

    public bool AlwaysPromote { get; init; }

    /// <summary>Whether a rule serves, so that it is no surprise if the version does not go live at once.</summary>
    public bool ChallengesRule { get; init; }

    /// <summary>Whether the document describes a search, which ends in a run.</summary>
    public bool IsSearch { get; init; }
}
