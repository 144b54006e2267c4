using System.Globalization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Core.Artifacts;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Gateway.Datasets.Inbox;

/// <summary>Reads from the lineage which files a dataset has imported.</summary>
internal sealed class ImportRecordReader(Derivations derivations, IArtifactStore store)
{
    private const string FileNodePrefix = "file/";

    public async Task<List<EarlierFile>> ListAsync(
        string dataset,
        CancellationToken cancellationToken
    )
    {
        var prefix = $"data/{dataset}@";
        List<EarlierFile> files = [];
        await foreach (
            var import in derivations.ListDerivationsAsync(prefix, "import", cancellationToken)
        )
        {
            var version = int.Parse(import.Made[prefix.Length..], CultureInfo.InvariantCulture);
            files.AddRange(
                import.Sources?.Select(file => new EarlierFile(
                    version,
                    file.Name,
                    file.Content,
                    file.Bytes
                )) ?? await ListUnrecordedAsync(import, version, cancellationToken)
            );
        }
        return files;
    }

    /// <summary>Release 0.2.0 recorded no sizes, and names only as text. The store knows a size until it collects the upload.</summary>
    private async Task<List<EarlierFile>> ListUnrecordedAsync(
        Derivation import,
        int version,
        CancellationToken cancellationToken
    )
    {
        var names = import.Text.Split(", ");
        List<EarlierFile> files = [];
        foreach (
            var input in import.Inputs.Where(input =>
                input.StartsWith(FileNodePrefix, StringComparison.Ordinal)
            )
        )
        {
            var content = ArtifactId.FromDigest(
                Convert.FromHexString(input[FileNodePrefix.Length..])
            );
            var stored = await store.FindAsync(content, cancellationToken);
            files.Add(
                new EarlierFile(
                    version,
                    names.ElementAtOrDefault(files.Count) ?? "",
                    content,
                    stored?.Bytes
                )
            );
        }
        return files;
    }
}
