using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;

namespace OrleansMl.Services.Serving.Routing;

/// <summary>Finds the versions that a model reference used to lead to. A dependent that cannot use the current version stays on one of them.</summary>
internal sealed class FormerVersions(IModelSource source, ModelSnapshot model)
{
    private const string Latest = "latest";

    /// <summary>Lists the versions since a time, most recent first. The last one is the oldest that still exists, and may be the current one.</summary>
    public async Task<List<int>> ListAsync(
        string reference,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        if (reference == Latest)
            return await ListLatestAsync(since, DateTimeOffset.MaxValue, cancellationToken);

        var isDefault = reference.Length == 0;
        var alias = isDefault ? PromotionPolicy.ChampionAlias : reference;
        var moves = model.History.Where(move => move.Alias == alias && move.At > since).ToList();
        List<int> versions = [];
        if (isDefault && !model.Aliases.ContainsKey(alias))
            versions.AddRange(
                await ListLatestAsync(
                    moves.FirstOrDefault()?.At ?? since,
                    DateTimeOffset.MaxValue,
                    cancellationToken
                )
            );

        foreach (var (index, move) in moves.Index())
        {
            if (move.From is { } holder)
                versions.Add(holder);
            else if (isDefault)
                versions.AddRange(
                    await ListBeforeChampionAsync(
                        move,
                        moves.ElementAtOrDefault(index + 1)?.At ?? since,
                        cancellationToken
                    )
                );
        }
        return versions.FindAll(model.IsServable);
    }

    private async Task<List<int>> ListBeforeChampionAsync(
        AliasChange first,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        var versions = await ListLatestAsync(since, first.At, cancellationToken);

        // The registration of an incompatible version makes its predecessor the champion, so that version was never served.
        if (
            versions is [var newest, var served, ..]
            && served == first.To
            && await ReadAsync(served, cancellationToken) is { } before
            && await ReadAsync(newest, cancellationToken) is { } after
            && SignatureChanges.Find(before.Signature, after.Signature) is not null
        )
            versions.RemoveAt(0);
        return versions;
    }

    private async Task<List<int>> ListLatestAsync(
        DateTimeOffset from,
        DateTimeOffset until,
        CancellationToken cancellationToken
    )
    {
        var versions = model.Versions().Where(model.IsServable).ToList();
        var start = await CountCreatedAsync(versions, from, cancellationToken) - 1;
        var end = await CountCreatedAsync(versions, until, cancellationToken);
        return [.. versions.Take(end).Skip(start).Reverse()];
    }

    // A binary search, because an online run registers thousands of versions.
    private async Task<int> CountCreatedAsync(
        List<int> versions,
        DateTimeOffset until,
        CancellationToken cancellationToken
    )
    {
        var low = 0;
        var high = versions.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            var version = await ReadAsync(versions[middle], cancellationToken);
            if (version?.CreatedAt > until)
                high = middle;
            else
                low = middle + 1;
        }
        return low;
    }

    private Task<ModelVersionSnapshot?> ReadAsync(
        int version,
        CancellationToken cancellationToken
    ) => source.FindVersionAsync(new(model.Name, version), cancellationToken);
}
