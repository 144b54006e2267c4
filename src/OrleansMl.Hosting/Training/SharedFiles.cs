using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Hosting.Training;

/// <summary>Files that workers exchange in distributed training rounds.</summary>
internal static class SharedFiles
{
    /// <summary>Moves a worker's file into the artifact store.</summary>
    public static async Task<ArtifactId> StoreAsync(
        SupervisorServices services,
        string path,
        CancellationToken cancellationToken
    )
    {
        await using (var stream = File.OpenRead(path))
        {
            var stored = await services.Store.PutAsync(stream, cancellationToken);
            File.Delete(path);
            return stored.Id;
        }
    }
}
