using System.Collections.Immutable;

namespace OrleansMl.Mlflow.Stores;

/// <summary>A model that a script logged to an experiment. It is not served until it is registered.</summary>
/// <param name="Id">The ID: <c>m-</c> and 32 hexadecimal digits.</param>
/// <param name="ExperimentId">The experiment, which determines the project.</param>
/// <param name="Name">The name, which need not be unique.</param>
/// <param name="Location">The URI under which clients read and write its files.</param>
/// <param name="CreatedAt">Milliseconds since 1970.</param>
public sealed record LoggedModel(
    string Id,
    long ExperimentId,
    string Name,
    string Location,
    long CreatedAt
)
{
    /// <summary>Milliseconds since 1970.</summary>
    public long UpdatedAt { get; init; }

    /// <summary>The upload's progress.</summary>
    public LoggedModelStatus Status { get; init; } = LoggedModelStatus.Pending;

    /// <summary>A free-form type, or empty.</summary>
    public string ModelType { get; init; } = "";

    /// <summary>The run that produced the model, or empty.</summary>
    public string SourceRunId { get; init; } = "";

    /// <summary>Whether the model and its files were deleted.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>The parameters, which cannot change once they are logged.</summary>
    public ImmutableDictionary<string, string> Parameters { get; init; } = [];

    /// <summary>The tags.</summary>
    public ImmutableDictionary<string, string> Tags { get; init; } = [];
}
