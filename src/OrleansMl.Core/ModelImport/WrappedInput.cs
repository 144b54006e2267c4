using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Core.ModelImport;

/// <summary>The input of a wrapped graph.</summary>
/// <param name="Preprocessing">The steps that run before the graph.</param>
/// <param name="TestShape">The shape of the original inputs for a test run on one row.</param>
/// <param name="IsChannelsLast">Whether feature maps have their channels in the last axis.</param>
internal sealed record WrappedInput(
    InputPreprocessing Preprocessing,
    long[] TestShape,
    bool IsChannelsLast = true
)
{
    /// <summary>The prompts that a text can begin with.</summary>
    public IReadOnlyList<PromptTokens> Prompts { get; init; } = [];
}
