namespace OrleansMl.Core.Training.Workers;

/// <summary>The result of checking one training accelerator.</summary>
/// <param name="Device">The accelerator, such as <c>cuda:0</c>.</param>
/// <param name="Error">Why the accelerator cannot train, or null if it can.</param>
public sealed record AcceleratorProbeResult(string Device, string? Error)
{
    /// <summary>Whether the accelerator can train.</summary>
    public bool IsAvailable => Error is null;
}
