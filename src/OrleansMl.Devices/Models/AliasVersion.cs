using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;
using OrleansMl.Devices.Graphs;
using static System.FormattableString;

namespace OrleansMl.Devices.Models;

/// <summary>
/// The version of a model that an alias gives this device. Each version has its own copy of the personal weights, so that a job changes no
/// prediction until its promotion.
/// </summary>
internal sealed class AliasVersion(string name, DeviceFolder folder, DeviceOptions options)
    : IStoredModel
{
    private const int KeptVersions = 8;

    private readonly FileCache _cache = folder.Cache;
    private readonly PinnedWeights _pins = new(folder);

    public static CurrentModel AsModel(AliasedModel version) =>
        new()
        {
            Job = $"{version.Name}@{version.Alias}",
            Round = 0,
            Model = version.Model!,
            Weights = version.Weights!,
        };

    /// <summary>Adopts the alias's version, or records why not. Returns the cluster's response.</summary>
    public async Task<AliasedModel> RefreshAsync(
        DeviceSession session,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
        Interruption interruption
    )
    {
        var token = interruption.Token;
        using var _ = await folder.Downloading.EnterAsync(token);
        var downloads = new JobDownloads(session, name, _cache, interruption);
        var current = await RequestAsync(session, token);
        while (true)
        {
            var reason = current.Reason;
            try
            {
                if (current.Version is not null)
                    await AdoptAsync(
                        downloads,
                        current,
                        options.Columns ?? ColumnsOf(examples),
                        token
                    );
            }
            catch (NotSupportedException error)
            {
                reason = Invariant(
                    $"This device cannot run version {current.Version} of '{name}'. {error.Message}"
                );
            }
            catch (OrleansMlException error) when (error.Code is OrleansMlErrorCodes.NotFound)
            {
                // The alias may have moved during the download.
                var newer = await RequestAsync(session, token);
                if (newer.Version == current.Version)
                    throw;
                current = newer;
                continue;
            }

            await folder.WriteTextAsync(DeviceFolder.ReasonEntry, reason, token);
            return current;
        }
    }

    /// <summary>Returns the version that predicts, or null.</summary>
    public async Task<AliasedModel?> FindAsync(CancellationToken cancellationToken)
    {
        using var _ = await folder.Predicting.EnterAsync(cancellationToken);
        return await ReadAsync(cancellationToken);
    }

    public async Task<CurrentModel> GetAsync(CancellationToken cancellationToken)
    {
        if (await ReadAsync(cancellationToken) is { } version)
            return AsModel(version);

        var reason = await folder.ReadTextAsync(DeviceFolder.ReasonEntry, cancellationToken);
        throw new InvalidOperationException(
            $"This device has no model of '{name}' yet. {reason ?? "Call RefreshAsync while it is online."}"
        );
    }

    public async Task LoadPersonalAsync(
        ModelWeights weights,
        CancellationToken cancellationToken
    ) =>
        weights.Personal.Load(
            await folder.Memory.ReadFileAsync(
                DeviceFolder.Pinned,
                weights.File.Sha256.Hex,
                cancellationToken
            )
        );

    public async Task SavePersonalAsync(ModelWeights weights, CancellationToken cancellationToken)
    {
        var values = weights.Personal.ToBytes();
        await folder.Memory.WriteFileAsync(
            DeviceMemory.Lineage,
            weights.Personal.Lineage,
            values,
            cancellationToken
        );
        await folder.Memory.WriteFileAsync(
            DeviceFolder.Pinned,
            weights.File.Sha256.Hex,
            values,
            cancellationToken
        );
    }

    /// <summary>Replaces the personal weights of the previous job, which may have been rejected, with the version's.</summary>
    public async Task RestorePersonalAsync(
        AliasedModel current,
        string? previousJob,
        CancellationToken cancellationToken
    )
    {
        using var _ = await folder.Downloading.EnterAsync(cancellationToken);
        var held = await FindAsync(cancellationToken);
        // Unless the cluster links versions to jobs, the latest weights may belong to a version that has yet to arrive.
        if (current.TrainedBy is null && (held is null || held.Version != current.Version))
            return;

        if (previousJob is not null)
            await _pins.SetAsideAsync(previousJob, cancellationToken);
        if (held is not null)
            await _pins.RestoreAsync(held, cancellationToken);
    }

    private static string[] ColumnsOf(
        IReadOnlyList<IReadOnlyDictionary<string, object?>?> examples
    ) => examples.Count == 0 ? [] : [.. examples[0]?.Keys ?? [], .. examples[^1]?.Keys ?? []];

    /// <summary>Returns the columns without which a model cannot predict.</summary>
    private static IEnumerable<string> RequiredColumns(DeviceManifest manifest) =>
        manifest
            .Inputs.Where(input => !input.Optional && input.LossOnly != true)
            .SelectMany(input =>
                input.Encoding is { Type: TokenEncoding.RerankingType } pair
                    ? pair.Columns.Take(2)
                    : [input.Name]
            );

    private async Task<AliasedModel> RequestAsync(
        DeviceSession session,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await session.Connection.GetAliasAsync(name, cancellationToken);
        }
        catch (OrleansMlException error) when (error.Code is OrleansMlErrorCodes.NotFound)
        {
            await folder.WriteTextAsync(DeviceFolder.ReasonEntry, error.Message, cancellationToken);
            throw;
        }
    }

    private async Task<AliasedModel?> ReadAsync(CancellationToken cancellationToken)
    {
        var stored = await folder.ReadAsync(
            DeviceFolder.VersionEntry,
            DeviceJson.Default.AliasedModel,
            cancellationToken
        );
        if ($"{stored?.Name}@{stored?.Alias}" == name)
            return stored;

        if (folder.Bundled is null && options.BundledModel is { } open)
        {
            var bundled = await BundledModel.ImportAsync(open, name, _cache, cancellationToken);
            await _pins.PinAsync(bundled, held: null, cancellationToken);
            folder.Bundled = bundled;
        }
        return folder.Bundled;
    }

    /// <exception cref="NotSupportedException">The device cannot run the version.</exception>
    private async Task AdoptAsync(
        JobDownloads downloads,
        AliasedModel current,
        IReadOnlyCollection<string> columns,
        CancellationToken cancellationToken
    )
    {
        var graph = current.Model!.Graph!;
        if (
            options.Operators is { } offered
            && graph.Operators.Except(offered).ToList() is [_, ..] lacking
        )
            throw new NotSupportedException(
                $"It lacks the operators {string.Join(", ", lacking)}."
            );

        var held = await FindAsync(cancellationToken);
        var heldManifest = held?.Model!.Graph!.Manifest;
        await downloads.FetchAsync(graph.Manifest);
        if (heldManifest is not null)
            await RequireColumnsAsync(graph.Manifest, heldManifest, columns, cancellationToken);

        var manifest = await downloads.FetchAsync(graph);
        await downloads.FetchAsync(current.Weights!);
        if (heldManifest != graph.Manifest)
        {
            using var trial = new GraphModel(
                manifest,
                _cache.Folder,
                options.Threads,
                featureBytes: 0
            );
            trial.Verify(manifest.Inference);
        }
        else if (
            folder.Bundled is null
            && held!.Version == current.Version
            && held.Weights == current.Weights
        )
        {
            return;
        }

        await _pins.PinAsync(current, held, cancellationToken);
        await folder.ReplaceAsync(
            DeviceFolder.VersionEntry,
            current,
            DeviceJson.Default.AliasedModel,
            cancellationToken
        );
        await KeepRecentAsync(current, held ?? current, cancellationToken);
    }

    /// <summary>Keeps the personal weights of the versions adopted last, for rollbacks.</summary>
    private async Task KeepRecentAsync(
        AliasedModel current,
        AliasedModel previous,
        CancellationToken cancellationToken
    )
    {
        var earlier = await folder.ReadTextAsync(DeviceFolder.RecentEntry, cancellationToken);
        string[] adopted =
        [
            current.Weights!.Sha256.Hex,
            previous.Weights!.Sha256.Hex,
            .. earlier?.Split('\n') ?? [],
        ];
        var recent = adopted.Distinct(StringComparer.Ordinal).Take(KeptVersions).ToArray();

        await folder.WriteTextAsync(
            DeviceFolder.RecentEntry,
            string.Join('\n', recent),
            cancellationToken
        );
        folder.Retain(DeviceFolder.Pinned, recent);
    }

    private async Task RequireColumnsAsync(
        DeviceFile next,
        DeviceFile held,
        IReadOnlyCollection<string> columns,
        CancellationToken cancellationToken
    )
    {
        if (next == held || !await _cache.ContainsAsync(held, cancellationToken))
            return;

        var needed = RequiredColumns(await _cache.ReadManifestAsync(next, cancellationToken));
        var supplied = RequiredColumns(await _cache.ReadManifestAsync(held, cancellationToken));
        if (needed.Except(supplied).Except(columns).ToList() is [_, ..] lacking)
            throw new NotSupportedException(
                $"The app lacks the columns {string.Join(", ", lacking)}. Name them in the option 'Columns' if it supplies them."
            );
    }
}
