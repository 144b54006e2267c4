using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Hosting.Training;

/// <summary>Files that workers hand over for a round.</summary>
internal static class SharedFiles
{
    /// <summary>Puts a worker's file into the store, and deletes it here.</summary>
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
