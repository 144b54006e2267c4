using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Tables;
using OrleansMl.Retraining.Rows;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Retraining.Rules;

/// <summary>
/// Begins a model's dataset of outcomes if its champion, such as an application's rule, has no training rows in this cluster. The champion
/// then only declares the columns, and the outcomes become the first table.
/// </summary>
internal sealed class DeclaredRows(
    IGrainFactory grains,
    Cycles cycles,
    OutcomeDatasets datasets,
    ColumnChanges changes
)
{
    /// <summary>Returns the training whose rows begin the dataset: the champion, or the user's training that challenges a rule or an imported version.</summary>
    public async Task<RetrainedTask> FindTrainingAsync(
        RetrainedTask champion,
        RetrainingState state,
        CancellationToken cancellationToken
    ) =>
        state.Rule.FindGiven(champion) is { } number
        && await grains
            .GetGrain<IModelGrain>(champion.Version.Id.Name)
            .GetVersionAsync(number, cancellationToken)
            is { } given
        && RetrainedTask.CanUpdate(given)
            ? RetrainedTask.Of(given)
            : champion;

    /// <summary>Like <see cref="FirstRows.PrepareAsync"/>, for a champion without training rows. The dataset may be an <see cref="EmptyTable"/>.</summary>
    public async Task<(Cycle Cycle, DatasetManifest Rows, string? Note)> PrepareAsync(
        Cycle cycle,
        CancellationToken cancellationToken
    )
    {
        var champion = cycle.Champion;
        var rows = await datasets.FindAsync(cycle.Dataset, version: null, cancellationToken);
        var change =
            cycle.State.Schema.Version == champion.Version.Id.Version
                ? null
                : await changes.ApplyAsync(
                    cycle,
                    champion,
                    rows,
                    EmptyTable.Of(cycle.Dataset, EmptyTable.ColumnsOf(champion, rows)),
                    cancellationToken
                );
        rows = change?.Rows ?? rows;
        var kept =
            change is null ? rows
            : change.KeepsLabel ? change.Kept
            : null;

        // Earlier rows could not get a vector whose length is still unknown.
        var declared = EmptyTable
            .ColumnsOf(champion, rows)
            .Where(column => rows is null || column is not { Kind: ColumnKind.Vector, Shape: [] });
        var schema = OutcomeColumns.Of(
            rows is not null && change is null
                ? rows.Schema
                : [.. declared.UnionBy(kept?.Schema ?? [], column => column.Name)],
            champion,
            cycle.Policy,
            cycle.IsUpgrading
        );
        if (rows is not null && kept is null)
            rows = await ClearAsync(cycle, schema, cancellationToken);
        else if (
            rows is not null
            && (kept!.Id != rows.Id || !OutcomeColumns.AreSame(rows.Schema, schema))
        )
            rows = await datasets.RewriteAsync(
                cycle.Dataset,
                cycle.Model,
                rows,
                schema,
                [.. ShardPart.Of(kept)],
                cancellationToken
            );
        if (change is not null)
            cycle = await cycles.ChangeAsync(
                cycle,
                state =>
                    change.Forget(state) with
                    {
                        Source = null,
                        SourceCopy = kept is null ? rows?.Id.Version ?? 0 : state.SourceCopy,
                        // The version that a bundle's training started from stayed in its cluster.
                        Config = champion.IsImported
                            ? CycleConfigs.WithStart(champion.Version.Lineage.Config!, start: null)
                            : champion.Version.Lineage.Config!,
                        Rule = champion.IsRule
                            ? state.Rule.Add(champion.Version.Id.Version)
                            : state.Rule,
                        Schema = state.Schema.Follow(champion, cycle.Snapshot.LatestVersion),
                        Progress = new(),
                        Screen = new(),
                        Calibration = new(),
                    },
                cancellationToken
            );
        return (cycle, rows ?? EmptyTable.Of(cycle.Dataset, schema), null);
    }

    // The versions of the earlier label still need the dataset, and its latest version needs a row. No training learns one without a label.
    private Task<DatasetManifest> ClearAsync(
        Cycle cycle,
        IReadOnlyList<DatasetColumn> schema,
        CancellationToken cancellationToken
    ) =>
        datasets.AppendAsync(
            cycle.Dataset,
            cycle.Model,
            parent: null,
            schema,
            [OutcomeBatches.Project(new DatasetBatch(1, [DatasetSplits.Train], []), [], schema)],
            cancellationToken
        );
}
