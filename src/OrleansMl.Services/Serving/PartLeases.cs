using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Inference;

namespace OrleansMl.Services.Serving;

/// <summary>Keeps the parts of a model file on this machine while the model loads.</summary>
internal sealed class PartLeases(string scope) : IDisposable
{
    private readonly Dictionary<ArtifactPart, IArtifactLease> _leases = [];

    public ModelPartFiles Files =>
        new(scope, _leases.ToDictionary(each => each.Key, each => each.Value.Path));

    public static async Task<PartLeases> AcquireAsync(
        string scope,
        ArtifactLayout layout,
        Func<ArtifactId, Task<IArtifactLease>> acquire
    )
    {
        var parts = new PartLeases(scope);
        try
        {
            foreach (var part in layout.Parts)
                parts._leases[part] = await acquire(part.Id);
            return parts;
        }
        catch
        {
            parts.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        foreach (var lease in _leases.Values)
            lease.Dispose();
    }
}
