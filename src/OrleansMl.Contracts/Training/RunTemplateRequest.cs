namespace OrleansMl.Contracts.Training;

/// <summary>A request to generate a training configuration for a dataset.</summary>
public sealed record RunTemplateRequest
{
    /// <summary>The dataset's name, optionally with a version: <c>iris</c>, <c>iris@3</c>.</summary>
    public required string Dataset { get; init; }

    /// <summary>The columns that the model is to predict, one or more.</summary>
    public required IReadOnlyList<string> Targets { get; init; }
}
