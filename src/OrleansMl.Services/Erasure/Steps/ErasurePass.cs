using OrleansMl.Services.Erasure.Links;

namespace OrleansMl.Services.Erasure.Steps;

/// <summary>What the steps of one pass share.</summary>
/// <param name="Trace">The rows that keys lead to.</param>
internal sealed record ErasurePass(RowTrace Trace)
{
    public ErasureAttempt Attempt => Trace.Attempt;

    /// <summary>The resources that contain a value. The steps that delete such resources claim them.</summary>
    public Mentions Mentions { get; } = new();
}
