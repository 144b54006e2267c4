using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Security;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Changes;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Training.Data;

namespace OrleansMl.Retraining.Rows;

/// <summary>Begins a model's dataset of outcomes with a copy of the rows of the user's own latest training, features included.</summary>
internal sealed class FirstRows(
    IGrainFactory grains,
    Cycles cycles,
    OutcomeDatasets datasets,
    ColumnChanges changes,
    LearnableRows mature,
    TablePlanner planner,
    TablePredictions cases,
    IProjects projects,
    TimeProvider time
)
{
    /// <summary>Returns the rows that a version was trained on.</summary>
    /// <exception cref="InvalidInputException">They no longer exist.</exception>
    public async Task<DatasetManifest> FindAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        var id = version.Lineage.Dataset!.Value;
        projects.Require(version.Id.Name, ResourceUse.Read(ResourceKind.Dataset, id.Name));
        return await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .GetVersionAsync(id.Version, cancellationToken)
            ?? throw new InvalidInputException(
                $"{version.Id} cannot be updated, because its training rows, {id}, were deleted. Restore them from the trash, or train the model again."
            );
    }

    /// <summary>
    /// Returns the dataset with the columns that the champion and the policy need. If the user has promoted a training of their own, its
    /// rows replace those of the previous one, and all outcomes of its label stay. Its open cases become stored predictions.
    /// </summary>
    public async Task<(Cycle Cycle, DatasetManifest Rows, string? Note)> PrepareAsync(
        Cycle cycle,
        CancellationToken cancellationToken
    )
    {
        var trained = cycle.Champion.Version.Lineage.Dataset!.Value;
        var rows = await datasets.FindAsync(cycle.Dataset, version: null, cancellationToken);
        var isOpening =
            cycle.State.Opening is { IsStored: false } opening
            && opening.Concerns(trained, cycle.Policy.Key);
        if (
            rows is not null
            && !isOpening
            && (trained.Name == cycle.Dataset || trained == cycle.State.Source)
            && cycle.State.Schema.HasLabelOf(cycle.Champion)
            && !cycle.Champion.Columns.Except(rows.Schema.Select(column => column.Name)).Any()
        )
        {
            var needed = OutcomeColumns.Of(
                rows.Schema,
                cycle.Champion,
                cycle.Policy,
                cycle.IsUpgrading
            );
            if (!OutcomeColumns.AreSame(rows.Schema, needed))
                rows = await datasets.RewriteAsync(
                    cycle.Dataset,
                    cycle.Model,
                    rows,
                    needed,
                    [.. ShardPart.Of(rows)],
                    cancellationToken
                );
            return (cycle, rows!, null);
        }

        var training = await changes.FindTrainingAsync(cycle, cancellationToken);
        var source = await FindAsync(training.Version, cancellationToken);
        var change = await changes.ApplyAsync(cycle, training, rows, source, cancellationToken);
        var (copied, copy, note) = await CopyAsync(change, source, cancellationToken);
        return (copied with { Champion = cycle.Champion }, copy, note);
    }

    private async Task<(Cycle Cycle, DatasetManifest Rows, string Note)> CopyAsync(
        ColumnChange change,
        DatasetManifest source,
        CancellationToken cancellationToken
    )
    {
        var (cycle, rows, kept, _) = change;
        var version = cycle.Champion.Version;
        var trained = source.Id;

        // An earlier key stays, so that an erasure still finds the outcomes by it.
        var schema = OutcomeColumns.Of(
            [
                .. OutcomeColumns
                    .Widen(source.Schema, kept)
                    .UnionBy(kept?.Schema ?? [], column => column.Name),
            ],
            cycle.Champion,
            cycle.Policy,
            cycle.IsUpgrading
        );
        var (table, labels) = await FindTableAsync(cycle, source, cancellationToken);
        var plan = await planner.PlanAsync(cycle, table, labels, kept, cancellationToken);
        await cases.StoreAsync(cycle, plan, source, schema, cancellationToken);

        // The parts are converted once, and in order.
        var position = 0L;
        var first = ShardPart
            .Of(source)
            .Select(part =>
                part with
                {
                    Schema =
                    [
                        .. part.Schema.Where(column =>
                            !OutcomeColumns.IsOwn(column.Name)
                            || column.Name == RetrainingPolicy.RuleColumn
                        ),
                    ],
                    Change = plan.Changes || labels is { Changes: true } ? Change : null,
                }
            );
        var outcomes = ShardPart
            .Of(kept)
            .Select(part => part with { Change = batch => KeepOutcomes(batch, schema) });
        List<ShardPart> parts =
        [
            .. first
                .Concat(outcomes)
                .Select(part =>
                    part with
                    {
                        Shard = part.Shard.WithRuns(run => run with { SinceVersion = 0 }),
                    }
                ),
        ];
        var copy = (
            await datasets.RewriteAsync(
                cycle.Dataset,
                cycle.Model,
                rows,
                schema,
                parts,
                cancellationToken
            )
        )!;
        cycle = await cycles.ChangeAsync(
            cycle,
            state =>
                change.Forget(state) with
                {
                    Source = trained,
                    SourceCopy = copy.Id.Version,
                    Opening = Conclude(state.Opening),
                    LinkedUntil = plan.HasLinks ? time.GetUtcNow() : null,
                    Config = version.Lineage.Config!,
                    Schema = change.Follow(source, copy),
                    Delays = change.Forget(state).Delays ?? labels?.Delays,
                    Progress = new(),
                    Screen = new(),
                    Calibration = new(),
                },
            cancellationToken
        );
        var repeated = source.Rows + OutcomeColumns.CountOutcomes(copy) - copy.Rows;
        var exception =
            repeated == 0
                ? ""
                : FormattableString.Invariant(
                    $", except {repeated:N0} whose key has an outcome or awaits one"
                );
        return (
            cycle,
            copy,
            $"Copied the {Plurals.Count(source.Rows, "row")} of {trained}, on which {version.Id} was trained{exception}.{change.Describe()}"
        );

        DatasetBatch Change(DatasetBatch batch)
        {
            position += batch.Rows;
            return plan.Apply(
                labels?.ChangeLabels(batch, schema) ?? batch,
                schema,
                position - batch.Rows
            );
        }

        // A request for a later training's cases may have arrived meanwhile.
        TableOpening? Conclude(TableOpening? requested) =>
            cycle is { IsUpgrading: false, Policy.Key: { } key }
            && (requested == cycle.State.Opening || requested!.Concerns(trained, key))
                ? new(trained, key, time.GetUtcNow(), IsStored: true)
                : requested;
    }

    /// <summary>
    /// Returns the table itself with its delays, because the trained rows have lost their young labels. They are in the same order. The
    /// loop's default outcome may be new to that training.
    /// </summary>
    private async Task<(DatasetManifest Table, MatureLabels? Labels)> FindTableAsync(
        Cycle cycle,
        DatasetManifest trained,
        CancellationToken cancellationToken
    )
    {
        var table =
            cycle.Champion.Version.Lineage.Data?.Source is { } id && id != trained.Id
                ? await datasets.FindAsync(id.Name, id.Version, cancellationToken)
                : trained;
        if (table is null)
            return (trained, null);

        return (
            table.Rows == trained.Rows ? table : trained,
            await mature.FindLabelsAsync(
                MatureLabels.WithDefaultOutcome(cycle.Champion.Config, cycle.Policy),
                table,
                cancellationToken
            )
        );
    }

    private static DatasetBatch KeepOutcomes(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        var predictions = OutcomeColumns.Identify(batch, schema);
        return BatchRows.Where(batch, schema, row => predictions[row].Id is not null);
    }
}
