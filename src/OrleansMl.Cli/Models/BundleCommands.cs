using System.CommandLine;
using System.IO.Compression;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Client.Models;
using OrleansMl.Contracts;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Models;

/// <summary><c>oml model copy</c>, and the bundle forms of <c>oml model import</c> and <c>export</c>.</summary>
internal static class BundleCommands
{
    private const int FirstEntryNameOffset = 30;

    public static Command Copy()
    {
        var command = new Command(
            "copy",
            "Copy a version or pipeline to another name, project or cluster, with its input checks, scores, reports, drift reference and weights."
        );
        var source = command.Argument<string>(
            "MODEL",
            "The model, as name or name@reference. A name alone selects the newest version."
        );
        var target = command.Argument<string>(
            "TARGET",
            "The name of a new or existing model, which gets the copy as its next version."
        );
        var url = command.Option<string?>(
            "--to-url URL",
            "The cluster to copy to. Default: the same cluster."
        );
        var key = command.Option<string?>(
            "--to-api-key KEY",
            "The API key for the import. Default: OML_TO_API_KEY or, within one cluster, the usual key."
        );
        var dataset = command.Option<string?>(
            "--dataset DATASET",
            "The dataset that a copied forecast reads its history from."
        );
        command.Examples(
            "oml model copy staging.churn@champion production.churn",
            "oml model copy churn@3 churn --to-url https://ml.example.com"
        );
        return command.Runs(async session =>
        {
            var (name, reference) = await ModelReference.ParseAsync(session, session.Get(source));
            if (ModelReference.Parse(session.Get(target)) is not { Reference: null } copy)
                throw new InvalidInputException(
                    $"TARGET: expected a model name without a version, got '{session.Get(target)}'."
                );

            // One cluster's key must never be sent to another.
            var options = session.ClientOptions();
            if (session.Get(url) is { } other)
            {
                options.Endpoints = [new Uri(other, UriKind.RelativeOrAbsolute)];
                options.ApiKey = null;
            }
            options.ApiKey = session.Get(key)
                ?? session.Environment.Variable("OML_TO_API_KEY")
                ?? options.ApiKey;

            using var destination = new OrleansMlClient(options);
            var version = await session.Client.Bundles.CopyAsync(
                name,
                reference ?? "latest",
                copy.Name,
                WithHistory(destination.Bundles, session.Get(dataset)),
                session.Stopping
            );
            session.Result(version, () => ModelText.Show(session, version));
        });
    }

    public static bool HasExtension(string? path) =>
        path?.EndsWith(".omlbundle", StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>Recognizes a bundle by its extension, or by the name of the first entry in its ZIP archive.</summary>
    public static bool IsBundle(string path)
    {
        if (HasExtension(path))
            return true;

        Span<byte> start = stackalloc byte[2 * FirstEntryNameOffset];
        if (!File.Exists(path) || new FileInfo(path).Length < start.Length)
            return false;

        using var file = File.OpenRead(path);
        file.ReadExactly(start);
        return start.StartsWith("PK"u8)
            && start[FirstEntryNameOffset..].StartsWith("bundle.json"u8);
    }

    public static async Task ImportAsync(
        CliSession session,
        Command command,
        string model,
        string[] files,
        Option<string?> dataset
    )
    {
        var option = command.Options.FirstOrDefault(each =>
            each != dataset && session.Arguments.GetResult(each) is { Implicit: false }
        );
        if ((option?.Name ?? files.ElementAtOrDefault(1)) is { } extra)
            throw new InvalidInputException(
                $"A bundle describes its model completely, so it takes no other files or options, except a forecast's --dataset. Remove '{extra}'."
            );

        var version = await WithHistory(session.Client.Bundles, session.Get(dataset))
            .ImportAsync(
                ModelReference.Parse(model).Name,
                files[0],
                commandId: null,
                session.Stopping
            );
        session.Result(version, () => ModelText.Show(session, version));
    }

    public static async Task ExportAsync(
        CliSession session,
        string model,
        string reference,
        string path
    )
    {
        var bytes = await session.Client.Bundles.ExportAsync(
            model,
            reference,
            path,
            session.Stopping
        );

        await using var zip = await ZipFile.OpenReadAsync(path, session.Stopping);
        await using var json = await zip.Entries[0].OpenAsync(session.Stopping);
        var manifest = await JsonSerializer.DeserializeAsync<BundleManifest>(
            json,
            ResponseJson.Options,
            session.Stopping
        );
        var versions = manifest!.Versions.Select(entry => entry.Version.Id).Reverse().ToList();
        var notes = manifest.Versions.SelectMany(entry => entry.Notes).Distinct().ToList();

        session.Result(
            new
            {
                file = path,
                bytes,
                versions,
                notes,
            },
            () =>
            {
                session.Line(
                    $"{path}: {ByteSize.Format(bytes)}, a bundle of {string.Join(", ", versions)}"
                );
                notes.ForEach(note => session.Line($"note: {note}"));
            }
        );
    }

    private static IBundlesClient WithHistory(BundlesClient bundles, string? dataset) =>
        dataset is null ? bundles : bundles.WithHistory(dataset);
}
