using System.IO.Compression;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Erasure.Steps;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Erasure;

/// <summary>Searches every stored file that is not part of a dataset, and deletes the matches that MLflow clients logged.</summary>
internal sealed class FileSearch(
    IDatabaseSearch database,
    ILocalArtifacts artifacts,
    IParquetCells parquet,
    ITrackedFiles tracked
) : IErasureStep
{
    private static readonly char[] Digits = [.. "0123456789"];

    // Files are immutable, so later passes read only new ones.
    private readonly Dictionary<(ArtifactId, ErasedValues), bool> _searched = [];

    public ErasurePhase Phase => ErasurePhase.Files;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        var attempt = pass.Attempt;
        var mentions = pass.Mentions;
        var files = (await database.ListFilesAsync(cancellationToken))
            // Every pass drops the cached results of shards, whether or not they hold a value.
            .Where(file => ResourceOf(file).Type != ShardCache.Root)
            .Where(file => attempt.Includes(ResourceOf(file).Name))
            .ToList();
        foreach (var (done, file) in files.Index())
        {
            await attempt.ReportProgressAsync(done, files.Count, "files");
            var (type, name) = ResourceOf(file);
            var place = type is "file" ? $"{file.Root}/{file.Path}" : name;
            var values = type is "file"
                ? attempt.ValuesInRows(place)
                : attempt.ValuesInQuotes(name);
            bool isOtherMatch;
            try
            {
                if (!await MatchesAsync(file, values.Everywhere, cancellationToken))
                    continue;
                isOtherMatch = !await MatchesAsync(file, values, cancellationToken);
            }
            catch (Exception error)
                when (error
                        is ArtifactNotFoundException
                            or ArtifactCorruptException
                            or InvalidDataException
                )
            {
                attempt.Report(
                    new(
                        Mentions.KindOf(type),
                        place,
                        $"a file could not be searched: {error.Message}"
                    )
                );
                continue;
            }

            if (isOtherMatch && type is "file")
                attempt.ReportOtherMatch(type, place, "a file");
            else if (isOtherMatch)
                mentions.AddOther(type, name);
            else if (type is "file")
                await attempt.EraseAsync(new(type, place, "the whole file"), () =>
                    tracked.DeleteAsync(new(file.Root!), file.Path!, cancellationToken)
                );
            else
                mentions.Add(type, name);
        }
        await attempt.ReportProgressAsync(files.Count, files.Count, "files");
    }

    private static (string Type, string Name) ResourceOf(StoredFile file)
    {
        var owner =
            file.Root?.StartsWith("model/", StringComparison.Ordinal) == true
                ? file.Root
                : file.Owner;
        return owner.Split('/', ' ') switch
        {
            ["code", var type, var name, ..] => (type, name),
            [var type, var name, ..] => (type, name),
            _ => ("artifact", owner),
        };
    }

    private async Task<bool> MatchesAsync(
        StoredFile file,
        ErasedValues values,
        CancellationToken cancellationToken
    ) =>
        values.OccursIn(file.Path ?? "")
        || await ContainsAsync(file.Artifact, values, cancellationToken);

    private async Task<bool> ContainsAsync(
        ArtifactId artifact,
        ErasedValues values,
        CancellationToken cancellationToken
    )
    {
        if (_searched.TryGetValue((artifact, values), out var contains))
            return contains;

        using var file = await artifacts.AcquireAsync(artifact, cancellationToken);
        var isFound = await DedicatedThread.RunAsync(
            () => Contains(file, values, cancellationToken),
            cancellationToken
        );
        _searched[(artifact, values)] = isFound;
        return isFound;
    }

    private static bool ContainsOutsideWeights(
        Stream content,
        ErasedValues values,
        CancellationToken cancellationToken
    )
    {
        var next = 0L;
        foreach (var (start, end) in WeightRanges.Find(content))
        {
            content.Position = next;
            if (start > next && values.OccursIn(content, start - next, cancellationToken))
                return true;
            next = Math.Max(next, end);
        }

        content.Position = next;
        return values.OccursIn(content, cancellationToken);
    }

    private bool Contains(
        IArtifactLease file,
        ErasedValues values,
        CancellationToken cancellationToken
    )
    {
        using var content = new BufferedStream(file.OpenRead());
        Span<byte> magic = stackalloc byte[4];
        _ = content.ReadAtLeast(magic, magic.Length, throwOnEndOfStream: false);
        content.Position = 0;

        if (magic.SequenceEqual("PAR1"u8))
            return parquet.Any(file.Path, (column, cell) =>
                values.Identifies(cell, column, []) || values.OccursIn(cell)
            );
        if (magic is [0x1f, 0x8b, 0x08, _])
            return Search(new GZipStream(content, CompressionMode.Decompress));
        if (magic is not [0x50, 0x4b, 0x03, 0x04])
            return ContainsOutsideWeights(content, values, cancellationToken);

        using var archive = new ZipArchive(content);

        // torch.save puts each tensor into a file of its own.
        var tensors = archive
            .Entries.Where(entry => entry.Name == "data.pkl")
            .Select(entry => $"{entry.FullName[..^".pkl".Length]}/")
            .ToHashSet();
        return archive.Entries.Any(entry =>
            values.OccursIn(entry.FullName)
            || (
                !tensors.Contains(entry.FullName.TrimEnd(Digits))
                && Search(
                    entry.IsEncrypted
                        ? throw new InvalidDataException("The ZIP file is encrypted.")
                        : entry.Open()
                )
            )
        );

        bool Search(Stream decompressed)
        {
            using (decompressed)
                return values.OccursIn(decompressed, cancellationToken);
        }
    }
}
