using OrleansMl.Core.Effects;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Effects;

/// <summary>Says what an alias move or a new version means for a module's own dependents.</summary>
internal abstract class ModelEffectSource
{
    /// <summary>Finds the effects on dependents that no <see cref="UsageSource"/> lists.</summary>
    /// <param name="changesSignature">Whether the inputs or outputs differ from those of the version before.</param>
    public virtual IAsyncEnumerable<Effect> FindAsync(
        ModelChange change,
        ModelMove move,
        bool changesSignature,
        CancellationToken cancellationToken
    ) => AsyncEnumerable.Empty<Effect>();

    /// <summary>Assesses a user whose reference the move affects. Returns null to leave it to the common rules.</summary>
    public virtual Task<Effect?> AssessAsync(
        ResourceUsage usage,
        ModelMove move,
        CancellationToken cancellationToken
    ) => Task.FromResult<Effect?>(null);
}
