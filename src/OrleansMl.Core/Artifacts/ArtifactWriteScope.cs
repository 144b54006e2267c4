namespace OrleansMl.Core.Artifacts;

/// <summary>
/// Encloses an operation that stores files and references them later, such as a request or a task's attempt. Until the scope is
/// disposed, <see cref="PendingArtifacts"/> protects the files that the operation's async flow has stored.
/// </summary>
public sealed class ArtifactWriteScope : IDisposable
{
    private static readonly AsyncLocal<ArtifactWriteScope?> Ambient = new();

    private volatile bool _hasEnded;

    /// <summary>Begins a scope for the rest of the calling async method.</summary>
    public ArtifactWriteScope() => Ambient.Value = this;

    // Background work inherits the scope of the request that started it, and may outlive that request.
    internal static ArtifactWriteScope? Current =>
        Ambient.Value is { HasEnded: false } scope ? scope : null;

    internal bool HasEnded => _hasEnded;

    /// <summary>Leaves the current scope for the rest of the calling async method, to store a file that a later request will reference.</summary>
    public static void Suppress() => Ambient.Value = null;

    /// <inheritdoc/>
    public void Dispose() => _hasEnded = true;
}
