using OrleansMl.Client;
using OrleansMl.Core.Code;

namespace OrleansMl.Cli.Code;

/// <summary>Reads a flow or search, and replaces the local paths of its scripts and notebooks by uploads.</summary>
internal static class CodePinning
{
    private static readonly string Placeholder = $"sha256:{new string('0', 64)}";

    /// <summary>Returns the pinned document. Paths are relative to its file.</summary>
    /// <param name="session">The command's session.</param>
    /// <param name="client">Uploads the code; with null, the paths are only checked.</param>
    /// <param name="file">The document's file, or <c>-</c> for standard input.</param>
    public static async Task<string> ReadAsync(
        CliSession session,
        OrleansMlClient? client,
        string file
    )
    {
        var paths = CodePaths.Find(await TextFiles.ReadAsync(session, file));
        var uploads = new Dictionary<string, string>();
        foreach (var written in paths.Paths)
        {
            var path = Path.Combine(Path.GetDirectoryName(file) ?? "", written);
            if (!Path.Exists(path))
                throw new FileNotFoundException(
                    $"code: '{path}' was not found. Code paths are relative to the folder that contains '{file}'.",
                    path
                );

            uploads[written] = client is null
                ? Placeholder
                : (await client.Code.UploadAsync(path, session.Stopping)).Code;
        }
        return paths.Pin(uploads);
    }
}
