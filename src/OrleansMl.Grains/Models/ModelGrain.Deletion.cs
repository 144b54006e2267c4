using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Reports;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Grains.Models;

// A version in the trash counts as deleted, but keeps its record, files, reports and dataset hold.
internal sealed partial class ModelGrain : ITrashableModelGrain
{
    public Task DeleteAsync(int? version, string by, CancellationToken cancellationToken) =>
        ServiceProvider.MoveToTrashAsync(
            new(DeletionKinds.Model, version is null ? Name : $"{Name}@{version}"),
            by
        );

    public async Task TrashAsync(
        int? version,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        await CompletePendingAsync(cancellationToken);
        if (version is not { } number || !Snapshot().HasVersion(number))
            return;

        await _state.CommitAsync(Deletion.Trash(_state.Current, number, force, by));
        await PublishAsync();
        await VersionGrain(number)
            .AsReference<ITrashableGrain>()
            .TrashAsync(version, force, by, cancellationToken);
    }

    public async Task RestoreAsync(int? version, string by, CancellationToken cancellationToken)
    {
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        if (state.Trashed?.FirstOrDefault(each => each.Version == version) is not { } trashed)
            return;
        if (state.Exists() && state.IsPipeline != trashed.IsPipeline)
            throw new ConflictException(
                $"{Name}@{version} cannot be restored, because '{Name}' is now the name of a {(state.IsPipeline ? "pipeline" : "model")}."
            );

        await VersionGrain(trashed.Version)
            .AsReference<ITrashableGrain>()
            .RestoreAsync(version, by, cancellationToken);
        await _state.CommitAsync(Deletion.Restore(_state.Current, trashed, by));
        await PublishAsync();
    }

    public async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        if (state.Trashed?.FirstOrDefault(each => each.Version == version) is { } trashed)
        {
            await _state.CommitAsync(
                state with
                {
                    Trashed = [.. state.Trashed.Except([trashed])],
                    Releasing = [trashed.Version],
                }
            );
            await ReleaseDeletedAsync(cancellationToken);
        }

        if (version is not null || !_state.Exists || !await IsEmptyAsync(cancellationToken))
            return;

        // Caches, results and lineage identify a served version by its number, so only then must the numbers stay taken.
        if (state.HasDeletedServable)
            await _state.CommitAsync(
                new ModelState { Deleted = state.Deleted, HasDeletedServable = true }
            );
        else
            await _state.ClearAsync();
    }

    public Task<bool> IsEmptyAsync(CancellationToken cancellationToken) =>
        Task.FromResult(
            !_state.Current.Exists() && _state.Current is { Pending: null, Trashed: null or [] }
        );

    public async Task ForgetRunAsync(string run, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        var others = state
            .Commands.Where(command =>
                !$"{command.CommandId}/".StartsWith($"run/{run}/", StringComparison.Ordinal)
            )
            .ToList();
        if (others.Count < state.Commands.Count)
            await _state.CommitAsync(state with { Commands = others });
    }

    /// <summary>Keeps a new model from taking over the state of one in the trash.</summary>
    private Task RequireFreeNameAsync(CancellationToken cancellationToken) =>
        _state.Current is { Trashed: [_, ..] } state && !state.Exists()
            ? ServiceProvider
                .GetRequiredService<TrashedModels>()
                .RequireNoStateAsync(Name, cancellationToken)
            : Task.CompletedTask;

    /// <summary>Releases the records, files and datasets of deleted versions. Every step is idempotent.</summary>
    private async Task ReleaseDeletedAsync(CancellationToken cancellationToken)
    {
        if (_state.Current.Releasing is not { } versions)
            return;

        foreach (var number in versions)
        {
            var owner = $"model/{Name}@{number}";
            var record = await VersionGrain(number).GetAsync(cancellationToken);
            foreach (var dataset in record?.Lineage.GetDatasets() ?? [])
                await GrainFactory
                    .GetGrain<IDatasetGrain>(dataset.Name)
                    .ReleaseAsync(owner, cancellationToken);
            foreach (var attachment in ServiceProvider.GetServices<ModelAttachment>())
                await attachment.PurgeVersionAsync(new(Name, number), cancellationToken);
            await references.ReleaseAsync(owner, cancellationToken);
            await VersionGrain(number).DeleteAsync(cancellationToken);
            await GrainFactory
                .GetGrain<IModelReportGrain>($"{Name}@{number}")
                .DeleteAsync(cancellationToken);
        }
        await _state.CommitAsync(PurgedHistory.Trim(_state.Current) with { Releasing = null });
    }
}
