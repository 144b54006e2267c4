using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Scoring;

/// <summary>
/// Sizes the large jobs of small tabular models. These take microseconds per row, so the usual calls and checkpoints would cost more than
/// the predictions. No clock takes part, so that every attempt makes the same calls.
/// </summary>
public static class LightJobs
{
    /// <summary>The multiple of <see cref="ScoringOptions.BatchRows"/> in one call.</summary>
    public const int BatchFactor = 8;

    public const long MinRows = MinChunks * ScoringPlanner.DefaultChunkRows;
    public const long MaxModelBytes = 1 << 20;

    private const int MinChunks = 12;
    private const int MaxChunkRows = 65_536;
    private const int MaxInputs = 64;

    /// <summary>Returns whether a model was trained on a few numbers and categories. An imported graph, which has dimensions, may be small but slow.</summary>
    internal static bool HasLightInputs(ModelSignature signature) =>
        signature.Inputs.Count <= MaxInputs
        && IsTabular(signature)
        && signature.Inputs.All(input => input is { Normalized: false } or { Values.Count: > 0 });

    /// <summary>Returns whether a model was trained on single values. Images, encoded texts and imported graphs take far longer per row.</summary>
    internal static bool IsTabular(ModelSignature signature) =>
        signature.Inputs.All(input =>
            input is { Shape: [_] or [_, 1], Preprocessed: false, Dimensions: null }
        );

    /// <summary>Returns a power of two, so that the chunks divide a dataset's files evenly.</summary>
    internal static int ChunkRowsOf(long rows) =>
        1 << int.Log2((int)Math.Min(rows / MinChunks, MaxChunkRows));
}
