namespace OrleansMl.Updates.Secure;

/// <summary>The result of closing a protocol step.</summary>
/// <param name="Step">The step that closed.</param>
/// <param name="Devices">The participating devices, in ascending order.</param>
/// <param name="Failure">The reason the round cannot continue, or null. A failure reveals nothing about any update.</param>
public sealed record ClosedStep(SecureStep Step, IReadOnlyList<long> Devices, string? Failure);
