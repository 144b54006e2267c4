using OrleansMl.Core.Features.Segments;

namespace OrleansMl.Services.Features.Segments;

/// <summary>A view's mapped files, with the leases or temporary folders that keep them on this silo.</summary>
internal sealed class OpenedView(FeatureSegments segments, IReadOnlyList<IDisposable> owners)
    : IDisposable
{
    public FeatureSegments Segments => segments;

    public void Dispose()
    {
        foreach (var owner in owners)
            owner.Dispose();
    }
}
