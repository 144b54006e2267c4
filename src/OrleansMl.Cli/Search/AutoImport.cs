using System.Net;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Cli.Datasets;
using OrleansMl.Cli.Effects;
using OrleansMl.Client;
using OrleansMl.Client.Datasets;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Splitting;

namespace OrleansMl.Cli.Search;

/// <summary>Finds or imports the dataset of <c>oml auto</c>, without damaging an existing dataset of the same name.</summary>
/// <param name="session">The session.</param>
/// <param name="name">The value of <c>--name</c>.</param>
/// <param name="table">The options for reading the file.</param>
/// <param name="time">The value of <c>--time</c>.</param>
/// <param name="group">The value of <c>--group</c>.</param>
internal sealed class AutoImport(
    CliSession session,
    string? name,
    TableOptions? table,
    string? time,
    string? group
)
{
    /// <summary>How many of a dataset's newest versions are searched for the same file.</summary>
    private const int MaxVersions = 20;

    /// <summary>Whether the run holds rows out by itself, as a forecast does, whose time may be text or span several columns.</summary>
    public bool SplitsItself { get; init; }

    /// <summary>The value of <c>--column</c>.</summary>
    public Dictionary<string, ColumnKind>? ColumnKinds { get; init; }

    /// <summary>Returns the dataset version for a file, a folder or a dataset's name.</summary>
    public async Task<DatasetManifest> ResolveAsync(string source)
    {
        if (File.Exists(source))
            return await ResolveFileAsync(source, name ?? NameOf(source));

        // A dataset's name keeps its meaning if a folder happens to share it, unless the dataset holds image files.
        if (Directory.Exists(source) && !await IsTableDatasetAsync(source))
        {
            var folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(source));
            return await ResolveFileAsync(folder, name ?? NameOf(folder));
        }

        if (!ResourceName.IsValid(source.Split('@')[0]))
            throw new FileNotFoundException(
                $"'{source}' is neither an existing file nor a valid dataset name."
            );
        if (ColumnKinds is not null)
            throw new InvalidInputException(
                $"--column applies to the import of a file, but '{source}' is a dataset."
            );

        var reference = Core.Datasets.DatasetReference.Parse(source);
        return await session.Client.Datasets.GetVersionAsync(
            reference.Name,
            reference.Version,
            session.Stopping
        );
    }

    private async Task<bool> IsTableDatasetAsync(string source) =>
        ResourceName.IsValid(source)
        && await FindAsync(source) is { Latest: { } latest }
        && latest.Schema.All(column => column.Kind is not ColumnKind.ImageFile);

    private async Task<DatasetManifest> ResolveFileAsync(string file, string dataset)
    {
        var existing = await FindAsync(dataset);
        if (existing is not null && await FindSameFileAsync(existing, file) is { } same)
        {
            Print(
                $"Using {same.Id}, which was imported from the same {(Directory.Exists(file) ? "folder" : "file")}: {TextFormat.Count(same.Rows)} rows, {same.Schema.Count} columns"
            );
            return same;
        }

        var latest = existing?.Latest;
        var manifest = await ImportAsync(file, dataset, latest);
        Print(
            $"{manifest.Id}: {TextFormat.Count(manifest.Rows)} rows, {manifest.Schema.Count} columns"
        );
        foreach (var decision in manifest.Reading)
            Print(decision);
        EffectText.Show(session, manifest.Effects);
        if (manifest.Anomalies.Any(anomaly => anomaly.Blocks))
            throw new InvalidInputException(
                $"{manifest.Id} is blocked because it failed validation against the dataset's expectations. If the data is correct, run 'oml dataset unblock {manifest.Id} --reason WHY'. Then run 'oml auto {dataset}'."
            );

        if (latest is not null)
            session.Note(
                $"{manifest.Id} replaces {latest.Id} ({TextFormat.Count(latest.Rows)} rows) as the latest version. The split fractions are unchanged. To import the file as a separate dataset, pass a different --name."
            );
        return manifest;
    }

    private async Task<DatasetManifest> ImportAsync(
        string file,
        string dataset,
        DatasetManifest? latest
    )
    {
        // A file that only happens to share its name with a dataset in use must not change that dataset's columns.
        var keepsColumns =
            name is null && ColumnKinds is null && latest is { Statistics.Count: > 1 };
        var options = new DatasetImportOptions
        {
            Table = table,
            Splits = SplitsAfter(latest),
            ColumnKinds = keepsColumns
                ? latest!.Schema.ToDictionary(column => column.Name, column => column.Kind)
                : ColumnKinds,
        };
        try
        {
            return await ImportDisplay.RunAsync(session, progress =>
                session.Client.Datasets.ImportAsync(
                    dataset,
                    [file],
                    options,
                    progress,
                    session.Stopping
                )
            );
        }
        catch (OrleansMlException error)
            when (keepsColumns && error.Code == OrleansMlErrorCodes.InvalidInput)
        {
            throw new InvalidInputException(
                $"{Path.GetFileName(file)} does not match the columns of the existing dataset '{dataset}': {error.Message} The dataset name was derived from the file name. To create a separate dataset, pass a different --name. To confirm that this file should replace the existing dataset, pass --name {dataset} explicitly.",
                error
            );
        }
    }

    private SplitPolicy SplitsAfter(DatasetManifest? latest)
    {
        var policy = latest?.Splits switch
        {
            // A new dataset holds nothing out: the search cross-validates, and the final model trains on all rows.
            null => new SplitPolicy { Validation = 0, Test = 0 },
            // One file cannot be split by file names.
            { Kind: SplitKind.Given, Column: null } given => given with { Kind = SplitKind.Hash },
            var kept => kept,
        };
        if (TimeToSplit(latest) is null && group is null)
            return policy;

        return policy with
        {
            Kind = policy.Kind is SplitKind.Random ? SplitKind.Hash : policy.Kind,
            StratifyBy = null,
            Key = null,
            Time = time ?? policy.Time,
            Group = group ?? policy.Group,
        };
    }

    // Such a run needs a split by time only if the dataset holds rows out.
    private string? TimeToSplit(DatasetManifest? existing) =>
        !SplitsItself
        || (
            existing is { Statistics.Count: > 1 }
            && SplitColumns.FindTimeProblem(existing.Schema, time!) is null
        )
            ? time
            : null;

    private async Task<DatasetSnapshot?> FindAsync(string dataset)
    {
        try
        {
            return await session.Client.Datasets.GetAsync(dataset, session.Stopping);
        }
        catch (OrleansMlException error) when (error.Status is HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    private async Task<DatasetManifest?> FindSameFileAsync(DatasetSnapshot dataset, string file)
    {
        if (
            table is not null
            || ColumnKinds is not null
            || dataset.Latest?.Form?.Unpivot is not null
        )
            return null;

        Dictionary<bool, List<string>> uploads = [];
        var blocked = dataset
            .Verdicts.Where(verdict => verdict.IsBlocked)
            .Select(verdict => verdict.Version);
        foreach (
            var version in dataset.Versions.Except(blocked).OrderDescending().Take(MaxVersions)
        )
        {
            var manifest = await session.Client.Datasets.GetVersionAsync(
                dataset.Name,
                version,
                session.Stopping
            );
            if (manifest is not { Parent: null, Origin.Files: var imported })
                continue;

            // A table with image paths was uploaded together with an archive of its images.
            var hasImagePaths = imported.Count > 1;
            if (!uploads.TryGetValue(hasImagePaths, out var hashes))
            {
                hashes = await HashUploadAsync(file, hasImagePaths);
                uploads[hasImagePaths] = hashes;
            }
            if (!hashes.SequenceEqual(imported.Select(id => id.Hex), StringComparer.Ordinal))
                continue;

            // An older import with other settings would bring back what the newer one changed.
            var fits =
                (TimeToSplit(manifest) ?? manifest.Splits.Time, group ?? manifest.Splits.Group)
                == (manifest.Splits.Time, manifest.Splits.Group);
            return fits ? manifest : null;
        }
        return null;
    }

    /// <summary>Hashes the files that an import would upload. An unchanged folder is always packed into the same archive.</summary>
    private async Task<List<string>> HashUploadAsync(string source, bool hasImagePaths)
    {
        using var upload = new ImportFiles();
        await upload.AddAsync([source], hasImagePaths, session.Stopping);

        List<string> hashes = [];
        foreach (var (_, path) in upload.Files)
        {
            await using var content = File.OpenRead(path);
            hashes.Add(
                Convert.ToHexStringLower(await SHA256.HashDataAsync(content, session.Stopping))
            );
        }
        return hashes;
    }

    private void Print(string line)
    {
        if (!session.Json)
            session.Line(line);
    }

    /// <summary>Derives a dataset name from a file name: <c>My Customers.csv</c> becomes my-customers.</summary>
    private static string NameOf(string file)
    {
        var text = new StringBuilder();
        foreach (var c in Path.GetFileName(file).Split('.')[0].ToLowerInvariant())
        {
            if (char.IsAsciiLetterOrDigit(c) || c == '_')
                text.Append(c);
            else if (text is [.., not '-'])
                text.Append('-');
        }
        var name = text.ToString().Trim('-', '_');
        return name.Length == 0 ? "table"
            : name.Length > ResourceName.MaxLength ? name[..ResourceName.MaxLength]
            : name;
    }
}
