using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>Size limits enforced when a pipeline is saved.</summary>
public static class PipelineLimits
{
    /// <summary>The maximum size of the document, which is stored inline in the version record.</summary>
    public const int MaxDocumentBytes = 64 << 10;

    /// <summary>The maximum number of steps, counting each cascade stage.</summary>
    public const int MaxSteps = 64;

    /// <summary>The maximum length of a dependency chain.</summary>
    public const int MaxDepth = 32;

    /// <summary>The maximum number of ensemble members, cascade stages or merge alternatives.</summary>
    public const int MaxMembers = 32;

    /// <summary>The maximum number of constant values, selected columns or labels.</summary>
    public const int MaxValues = 10_000;

    internal static DocumentLimits Document { get; } =
        new() { MaxDocumentBytes = MaxDocumentBytes, MaxNodes = 50_000 };
}
