using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Updates;

/// <summary>An open update and the resource that keeps its bytes available until disposal.</summary>
internal sealed record HeldUpdate(UpdateFile File, IDisposable? Keeper) : IDisposable
{
    public void Dispose()
    {
        File.Dispose();
        Keeper?.Dispose();
    }
}
