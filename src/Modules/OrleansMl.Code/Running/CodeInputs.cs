using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Code;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Code.Running;

/// <summary>Resolves the code and datasets that a document names, and copies them to an attempt's folders.</summary>
public sealed class CodeInputs(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    IDatasetExporter exporter,
    TimeProvider time
)
{
    private const string Data = "data/";
    private const int MaxFilesNamed = 10;

    /// <summary>Checks a document, and returns its lineage: the datasets' versions in the document's order, the code, the environment and the parameters.</summary>
    /// <exception cref="InvalidInputException">The document is inconsistent, or the code lacks the entry point.</exception>
    /// <exception cref="NotFoundException">The code or a dataset does not exist.</exception>
    public async Task<IReadOnlyList<string>> FindAsync(
        CodeDocument document,
        CancellationToken cancellationToken
    )
    {
        var inputs = await FindWithoutParametersAsync(document, cancellationToken);
        return HashParameters(document) is { } hash ? [.. inputs, $"parameters/{hash}"] : inputs;
    }

    /// <summary>Checks a document, and returns the lineage that all trials of a search over it share.</summary>
    internal async Task<IReadOnlyList<string>> FindWithoutParametersAsync(
        CodeDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        document.Check();

        List<string> inputs = [];
        foreach (var dataset in document.Datasets.Values)
            inputs.Add(LineageNodeIds.Of((await GetDatasetAsync(dataset, cancellationToken)).Id));

        if (document.Code is { } code)
        {
            await using var archive = await OpenAsync(code, cancellationToken);
            RequireEntry(archive, document.Entry);
            inputs.Add($"file/{CodeArchive.FindIds(code)[0].Hex}");
        }
        else
        {
            var hash = SHA256.HashData(Encoding.UTF8.GetBytes(document.Source!));
            inputs.Add($"file/{Convert.ToHexStringLower(hash)}");
        }

        inputs.Add($"environment/{document.Environment}");
        return inputs;
    }

    /// <summary>Returns the text of a document's entry point.</summary>
    public async Task<string> ReadEntryAsync(
        CodeDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        if (document.Source is { } source)
            return source;

        await using var archive = await OpenAsync(document.Code!, cancellationToken);
        using var reader = new StreamReader(
            await RequireEntry(archive, document.Entry).OpenAsync(cancellationToken)
        );
        return await reader.ReadToEndAsync(cancellationToken);
    }

    /// <summary>Returns the dataset versions that <see cref="FindAsync"/> resolved, by file name.</summary>
    internal static Dictionary<string, string> GetPinnedDatasets(
        CodeDocument document,
        IReadOnlyList<string> inputs
    ) =>
        document
            .Datasets.Keys.Zip(inputs)
            .ToDictionary(file => file.First, file => file.Second[Data.Length..]);

    /// <summary>Fills an attempt's code, data and checkpoint folders.</summary>
    internal async Task CopyAsync(
        CodeLaunch launch,
        CodeFolders folders,
        CancellationToken cancellationToken
    )
    {
        if (launch.Code is { } code)
        {
            await using var archive = await OpenAsync(code, cancellationToken);
            await archive.ExtractToDirectoryAsync(folders.Code, cancellationToken);
        }
        else
        {
            await File.WriteAllTextAsync(
                NewFile(folders.Code, launch.Entry),
                launch.Source,
                cancellationToken
            );
        }

        var options = new DatasetExportOptions
        {
            Format = DatasetExportFormat.Parquet,
            SplitColumn = launch.SplitColumn,
        };
        foreach (var (name, version) in launch.Datasets)
        {
            var dataset = await GetDatasetAsync(version, cancellationToken);
            await using var file = File.Create(NewFile(folders.Data, $"{name}.parquet"));
            await foreach (var chunk in exporter.ExportAsync(dataset, options, cancellationToken))
                await file.WriteAsync(chunk, cancellationToken);
        }

        foreach (var saved in launch.Checkpoint)
        {
            var path = NewFile(folders.Checkpoint, saved.Name[CodeFiles.Checkpoint.Length..]);
            await using var file = File.Create(path);
            if (saved.Bytes == 0)
                continue;

            using var lease = await AcquireCheckpointAsync(saved, cancellationToken);
            await using var content = File.OpenRead(lease.Path);
            await content.CopyToAsync(file, cancellationToken);
        }
    }

    private async Task<IArtifactLease> AcquireCheckpointAsync(
        Contracts.Work.WorkFile saved,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await artifacts.AcquireAsync(saved.Artifact, cancellationToken);
        }
        catch (ArtifactNotFoundException error)
        {
            throw new NotFoundException(
                $"The file {saved.Name} cannot be restored, because no running silo has it. Restart the silo that saved the file, then resume the task. To avoid this error in the future, configure a shared artifact store.",
                error
            );
        }
    }

    // Values can be long and contain any character, so the node is their hash and the task's document keeps them.
    private static string? HashParameters(CodeDocument document)
    {
        var arguments = (document as ScriptDocument)?.Args ?? [];
        var parameters = (document.Parameters ?? [])
            .OrderBy(entry => entry.Key, StringComparer.Ordinal)
            .SelectMany(entry => new[] { entry.Key, entry.Value?.ToJsonString() ?? "null" })
            .ToList();
        return arguments.Count + parameters.Count == 0
            ? null
            : Derivations.HashOf([$"{arguments.Count}", .. arguments, .. parameters]);
    }

    private static string NewFile(string folder, string name)
    {
        var path = Path.Combine(folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return path;
    }

    private static ZipArchiveEntry RequireEntry(ZipArchive archive, string entry) =>
        archive.GetEntry(entry)
        ?? throw new InvalidInputException(
            $"entry: the file '{entry}' was not found in the submitted code. The submitted files include: {string.Join(", ", archive.Entries.Take(MaxFilesNamed).Select(file => file.FullName))}."
        );

    private async Task<ZipArchive> OpenAsync(string code, CancellationToken cancellationToken)
    {
        var missing = $"code: the upload {code} was not found. Upload the code again.";
        try
        {
            // The open file stays readable even if the cache evicts it.
            using var lease = await artifacts.AcquireAsync(
                CodeArchive.FindIds(code)[0],
                cancellationToken
            );
            return CodeArchive.Open(File.OpenRead(lease.Path))
                ?? throw new NotFoundException(missing);
        }
        catch (ArtifactNotFoundException error)
        {
            throw new NotFoundException(missing, error);
        }
    }

    private async Task<DatasetManifest> GetDatasetAsync(
        string text,
        CancellationToken cancellationToken
    )
    {
        var reference = DatasetReference.Parse(text);
        var dataset = grains.GetGrain<IDatasetGrain>(reference.Name);
        return await GrainRetry.CallAsync(
            () => dataset.GetVersionAsync(reference.Version, cancellationToken),
            time,
            cancellationToken
        ) ?? throw new NotFoundException($"Dataset version {reference} was not found.");
    }
}
