using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Models;

/// <summary>Imports a repository of the Hub through a temporary folder.</summary>
internal static class HubImport
{
    public static async Task<ModelVersionSnapshot> RunAsync(
        string path,
        ModelImportOptions options,
        GatewayTransport transport,
        Func<string, ModelImportOptions, Task<ModelVersionSnapshot>> importFolder,
        CancellationToken cancellationToken
    )
    {
        using var hub = new HuggingFaceHub(path, options, transport);
        var folder = Directory.CreateTempSubdirectory("oml-model-").FullName;
        try
        {
            var source = await hub.DownloadAsync(folder, cancellationToken).ConfigureAwait(false);
            return await importFolder(folder, options with { Source = options.Source ?? source })
                .ConfigureAwait(false);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
