namespace OrleansMl.Services.Flows;

/// <summary>A step that is to be done.</summary>
/// <param name="Id">Its id in the cluster.</param>
/// <param name="Document">What with: YAML, all values in their places.</param>
/// <param name="By">Who asks: <c>flow/NAME</c>.</param>
public sealed record StepCall(string Id, string Document, string By)
{
    /// <summary>Whether it is certain that no earlier attempt at the run has begun it.</summary>
    public bool IsFirst { get; init; }

    /// <summary>Whether the result of an identical earlier step may be used.</summary>
    public bool MayReuse { get; init; } = true;

    /// <summary>Whether a step of its flow decides which version answers.</summary>
    public bool IsJudged { get; init; }
}
