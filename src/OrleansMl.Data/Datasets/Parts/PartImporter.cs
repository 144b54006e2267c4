using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Parts;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Splitting;

namespace OrleansMl.Data.Datasets.Parts;

/// <summary>
/// Imports many files in parts. Each part infers its own types, so none needs the others' files. If the parts disagree or one fails, the
/// import falls back to one pass, whose result and errors are therefore the only ones that users see.
/// </summary>
internal sealed class PartImporter(
    IShardSink sink,
    ILocalArtifacts artifacts,
    IOptions<DataOptions> options
) : IPartImporter
{
    private const int HashBufferBytes = 1 << 16;

    private readonly FileImporter _files = new(sink);

    /// <summary>Returns null if the files must be read in one pass.</summary>
    public async Task<(DatasetImportResult Rows, CountedRows? Counts)?> TryImportAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        if (request is { Parts: null } or { Files.Count: < 2 })
            return null;

        var parts = await DedicatedThread.RunAsync(
            () => PartPlan.Divide(request, options.Value),
            cancellationToken
        );
        if (parts.Count == 0)
            return null;

        // The earlier rows are added once, when the parts are joined.
        var parent = request.AppendTo is { } earlier
            ? earlier with
            {
                Shards = [],
                Statistics = [],
            }
            : null;
        var common = request with { Files = [], AppendTo = parent, AllowsEmpty = true };
        var join = new PartJoin(request, options.Value.StatisticsLimits);
        var next = 0;
        await foreach (
            var part in request.Parts.ReadAsync(common, parts, progress, cancellationToken)
        )
        {
            if (part is null)
                return null;

            var files = parts[next++];
            using var hashes = part.Hashes is { } file
                ? await artifacts.AcquireAsync(file, cancellationToken)
                : null;
            if (
                !await DedicatedThread.RunAsync(
                    () => join.TryAdd(files, part, hashes?.Path),
                    cancellationToken
                )
            )
                return null;
        }
        return await DedicatedThread.RunAsync(join.Complete, cancellationToken);
    }

    public async Task<ImportedPart?> ReadPartAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        using var directory = new ImportDirectory(
            options.Value.TemporaryDirectory ?? Path.GetTempPath()
        );
        var path = Path.Combine(directory.Path, "hashes");
        await using var hashes = new BinaryWriter(File.Create(path, HashBufferBytes));
        var known = await KnownImages.ReadAsync(request.AppendTo, artifacts, cancellationToken);
        using var run = new ImportRun(request, options.Value, directory.Path, known, progress)
        {
            HashLog = hashes,
        };
        DatasetImportResult rows;
        try
        {
            rows = await _files.ImportAsync(run, request, cancellationToken);
        }
        catch (Exception error) when (error is NotDivisibleException or InvalidInputException)
        {
            return null;
        }

        var hasHashes = hashes.BaseStream.Position > 0;
        hashes.Close();
        return new(rows, run.Decisions!)
        {
            Hashes = hasHashes ? (await _files.StoreAsync(path, cancellationToken)).Id : null,
            ColumnsWithoutIds = run.Hashes?.ColumnsWithoutIds,
        };
    }
}
