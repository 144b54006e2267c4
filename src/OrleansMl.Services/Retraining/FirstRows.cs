using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Labeling;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Retraining;
using OrleansMl.Core.Retraining.Decisions;
using OrleansMl.Core.Retraining.Tables;
using OrleansMl.Core.Security;
using OrleansMl.Services.Features.Inputs;
using OrleansMl.Updates.Values;

namespace OrleansMl.Services.Retraining;

/// <summary>Begins a model's dataset of outcomes with a copy of the rows of the user's own latest training, features included.</summary>
internal sealed class FirstRows(
    IGrainFactory grains,
    Cycles cycles,
    OutcomeDatasets datasets,
    HeldRows heldRows,
    LearnableRows mature,
    IPredictionSamples samples,
    IProjects projects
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
    /// rows replace those of the previous one, and all outcomes stay.
    /// </summary>
    public async Task<(Cycle Cycle, DatasetManifest Rows, string? Note)> PrepareAsync(
        Cycle cycle,
        CancellationToken cancellationToken
    )
    {
        var version = cycle.Champion.Version;
        var trained = version.Lineage.Dataset!.Value;
        var rows = await datasets.FindAsync(cycle.Dataset, version: null, cancellationToken);
        if (rows is not null && (trained.Name == cycle.Dataset || trained == cycle.State.Source))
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

        var source = await FindAsync(version, cancellationToken);

        // An earlier key stays, so that an erasure still finds the outcomes by it.
        var schema = OutcomeColumns.Of(
            [
                .. OutcomeColumns
                    .Widen(source.Schema, rows)
                    .UnionBy(rows?.Schema ?? [], column => column.Name),
            ],
            cycle.Champion,
            cycle.Policy,
            cycle.IsUpgrading
        );
        var columns = cycle.State.Schema.Replace(cycle.Champion, cycle.Policy);
        var kept = columns.Added.Count == 0 ? rows : null;
        if (kept is null && rows is not null)
            await heldRows.SetAsideAsync(cycle, rows, cancellationToken);

        var keys = await ReadKeysAsync(kept, cycle.Policy.Key, cancellationToken);
        keys.UnionWith(await ReadWaitingKeysAsync(cycle, columns, cancellationToken));
        var labels = await FindLabelsAsync(cycle, source, cancellationToken);
        var first = ShardPart
            .Of(source)
            .Select(part =>
                part with
                {
                    Schema = [.. part.Schema.Where(column => !OutcomeColumns.IsOwn(column.Name))],
                    Change = keys.Count == 0 && labels is not { Changes: true } ? null : Change,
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
                state with
                {
                    Source = trained,
                    SourceCopy = copy.Id.Version,
                    Config = version.Lineage.Config!,
                    Schema = columns,
                    Delays = state.Delays ?? labels?.Delays,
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
                : FormattableString.Invariant($", except {repeated:N0} whose key has an outcome");
        return (
            cycle,
            copy,
            $"Copied the {Plurals.Count(source.Rows, "row")} of {trained}, on which {version.Id} was trained{exception}.{DescribeOutcomes(rows, columns)}"
        );

        DatasetBatch Change(DatasetBatch batch)
        {
            batch = labels?.ChangeLabels(batch, schema) ?? batch;
            return keys.Count == 0 ? batch : DropKeys(batch, schema, cycle.Policy.Key!, keys);
        }
    }

    /// <summary>
    /// Estimates the delays from the table itself, because the trained rows have lost their young labels. The loop's default outcome may
    /// be new to that training.
    /// </summary>
    private async Task<MatureLabels?> FindLabelsAsync(
        Cycle cycle,
        DatasetManifest trained,
        CancellationToken cancellationToken
    )
    {
        var table =
            cycle.Champion.Version.Lineage.Data?.Source is { } id && id != trained.Id
                ? await datasets.FindAsync(id.Name, id.Version, cancellationToken)
                : trained;
        return table is null
            ? null
            : await mature.FindLabelsAsync(
                MatureLabels.WithDefaultOutcome(cycle.Champion.Config, cycle.Policy),
                table,
                cancellationToken
            );
    }

    private static string DescribeOutcomes(DatasetManifest? earlier, TrainedSchema columns) =>
        (OutcomeColumns.CountOutcomes(earlier), columns.Added) switch
        {
            (0, _) => "",
            (var count, [var column, ..]) =>
                $" Set aside {Plurals.Count(count, "earlier outcome")} without '{column}'.",
            (var count, _) => $" Kept {Plurals.Count(count, "earlier outcome")}.",
        };

    private static DatasetBatch DropKeys(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema,
        string key,
        HashSet<string> keys
    )
    {
        var place = OutcomeColumns.IndexOf(schema, key);
        return BatchRows.Where(batch, schema, row =>
            !keys.Contains(
                ValueText.ToKey(RowId.TextOf(schema[place], batch.Columns[place], row) ?? "")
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

    /// <summary>Returns the keys of the outcomes that have been reported, but are no rows yet.</summary>
    private async Task<IEnumerable<string>> ReadWaitingKeysAsync(
        Cycle cycle,
        TrainedSchema columns,
        CancellationToken cancellationToken
    ) =>
        cycle.Policy.Key is null
            ? []
            : from row in await samples.ReadYoungAsync(
                cycle.Model,
                DateTimeOffset.UnixEpoch,
                OutcomeCollection.RowsAtOnce,
                cancellationToken
            )
            where
                row is { Truth: not null, Prediction.Key: not null }
                && !columns.IsOutdated(row, cycle.Champion)
            select ValueText.ToKey(row.Prediction.Key!);

    /// <summary>Returns the keys of the outcomes. A later export of the application's table has these cases too.</summary>
    private async Task<HashSet<string>> ReadKeysAsync(
        DatasetManifest? rows,
        string? key,
        CancellationToken cancellationToken
    )
    {
        HashSet<string> keys = [];
        if (rows?.Schema.FirstOrDefault(column => column.Name == key) is not { } column)
            return keys;

        DatasetColumn[] columns = [OutcomeColumns.Id, OutcomeColumns.Row, column];
        foreach (var shard in rows.Shards)
        {
            foreach (var batch in await datasets.ReadAsync(shard, columns, cancellationToken))
            {
                var outcomes = KeepOutcomes(batch, columns);
                keys.UnionWith(
                    Enumerable
                        .Range(0, outcomes.Rows)
                        .Select(row => RowId.TextOf(column, outcomes.Columns[^1], row))
                        .OfType<string>()
                        .Select(ValueText.ToKey)
                );
            }
        }

        return keys;
    }
}
