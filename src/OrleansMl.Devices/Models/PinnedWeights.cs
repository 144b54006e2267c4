using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;

namespace OrleansMl.Devices.Models;

/// <summary>Gives each version a copy of the personal weights that were trained with it.</summary>
internal sealed class PinnedWeights(DeviceFolder folder)
{
    private const int KeptJobs = 4;

    /// <summary>Creates the version's copy, unless it has one.</summary>
    /// <param name="held">The version that it replaces, or null.</param>
    public async Task PinAsync(
        AliasedModel version,
        AliasedModel? held,
        CancellationToken cancellationToken
    )
    {
        if (await ReadAsync(version, cancellationToken) is not null)
            return;

        var values = await ChooseAsync(version, held, cancellationToken);
        await folder.Memory.WriteFileAsync(
            DeviceFolder.Pinned,
            version.Weights!.Sha256.Hex,
            values ?? [],
            cancellationToken
        );
    }

    /// <summary>Makes a version's copy the weights from which rounds start.</summary>
    public async Task RestoreAsync(AliasedModel version, CancellationToken cancellationToken)
    {
        if (
            await FindLineageAsync(AliasVersion.AsModel(version), cancellationToken)
            is not { } lineage
        )
            return;

        var pinned = await ReadAsync(version, cancellationToken);
        await folder.Memory.WriteFileAsync(
            DeviceMemory.Lineage,
            lineage,
            pinned ?? [],
            cancellationToken
        );
    }

    /// <summary>Keeps a job's weights from later jobs, but not from its own version, which may yet be promoted.</summary>
    public async Task SetAsideAsync(string job, CancellationToken cancellationToken)
    {
        if (
            await new JobModel(job, folder).ReadAsync(cancellationToken) is not { } trained
            || await FindLineageAsync(trained, cancellationToken) is not { } lineage
            || await folder.Memory.ReadFileAsync(DeviceMemory.Lineage, lineage, cancellationToken)
                is not { } latest
        )
            return;

        var earlier = await folder.ReadTextAsync(DeviceFolder.RecentJobsEntry, cancellationToken);
        string[] jobs = [job, .. earlier?.Split('\n') ?? []];
        var recent = jobs.Distinct(StringComparer.Ordinal).Take(KeptJobs).ToArray();

        // After an interruption, the latest weights may already be the version's.
        if (earlier?.Split('\n')[0] != job)
            await folder.Memory.WriteFileAsync(
                DeviceFolder.Trained,
                job,
                latest,
                cancellationToken
            );
        await folder.WriteTextAsync(
            DeviceFolder.RecentJobsEntry,
            string.Join('\n', recent),
            cancellationToken
        );
        folder.Retain(DeviceFolder.Trained, recent);
        folder.Delete($"{DeviceMemory.Lineage}-{lineage}");
    }

    private ValueTask<byte[]?> ReadAsync(
        AliasedModel version,
        CancellationToken cancellationToken
    ) =>
        folder.Memory.ReadFileAsync(
            DeviceFolder.Pinned,
            version.Weights!.Sha256.Hex,
            cancellationToken
        );

    private async Task<byte[]?> ChooseAsync(
        AliasedModel version,
        AliasedModel? held,
        CancellationToken cancellationToken
    )
    {
        var lineage = await FindLineageAsync(AliasVersion.AsModel(version), cancellationToken);
        var latest = await folder.Memory.ReadFileAsync(
            DeviceMemory.Lineage,
            lineage!,
            cancellationToken
        );
        var current = await folder.ReadTextAsync(DeviceFolder.JobEntry, cancellationToken);
        if (version.TrainedBy is null || current is null)
            return latest;

        foreach (var job in version.TrainedBy)
        {
            if (job == current)
                return latest;
            if (
                await folder.Memory.ReadFileAsync(DeviceFolder.Trained, job, cancellationToken) is
                { } trained
            )
                return trained;
        }

        return
            held is not null
            && await FindLineageAsync(AliasVersion.AsModel(held), cancellationToken) == lineage
            ? await ReadAsync(held, cancellationToken)
            : null;
    }

    /// <summary>Returns null if the model's files are gone.</summary>
    private async Task<string?> FindLineageAsync(
        CurrentModel model,
        CancellationToken cancellationToken
    )
    {
        var file = model.Model.Graph!.Manifest;
        if (
            !await folder.Cache.ContainsAsync(file, cancellationToken)
            || !await folder.Cache.ContainsAsync(model.Weights, cancellationToken)
        )
            return null;

        var manifest = await folder.Cache.ReadManifestAsync(file, cancellationToken);
        return new ModelWeights(folder.Cache, model, manifest).Personal.Lineage;
    }
}
