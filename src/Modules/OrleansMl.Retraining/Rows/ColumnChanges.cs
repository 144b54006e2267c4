using System.Collections.ObjectModel;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Changes;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Retraining.Rows;

/// <summary>Carries a model's collected outcomes over to a training with other columns. Each step can be repeated after a crash.</summary>
internal sealed class ColumnChanges(
    IGrainFactory grains,
    Cycles cycles,
    OutcomeDatasets datasets,
    IOutcomeRowStore store,
    BlockingRowReader reader
)
{
    /// <summary>Returns the user's training that the champion stems from. It is another version only after a rollback to a cycle's.</summary>
    public async Task<RetrainedTask> FindTrainingAsync(Cycle cycle, CancellationToken stop)
    {
        if (cycle.Own is null)
            return cycle.Champion;

        var model = grains.GetGrain<IModelGrain>(cycle.Model);
        foreach (
            var number in cycle
                .OwnTrainings.Select(move => move.To!.Value)
                .OrderDescending()
                .Prepend(cycle.Snapshot.RowClasses?.Trained ?? 0)
                .Where(number => number > 0 && number < cycle.Own.Version)
        )
        {
            if (
                await model.GetVersionAsync(number, stop)
                    is { Lineage: { Dataset: not null, IsRule: false } } version
                && RetrainedTask.CanUpdate(version)
                && RetrainedTask.Of(version) is var task
                && task.Label == cycle.Champion.Label
            )
                return task;
        }

        return cycle.Champion;
    }

    /// <summary>Gives the earlier outcomes the names of a training's table, and its values of the columns that they lack.</summary>
    /// <param name="rows">The dataset of outcomes, or null.</param>
    public async Task<ColumnChange> ApplyAsync(
        Cycle cycle,
        RetrainedTask training,
        DatasetManifest? rows,
        DatasetManifest table,
        CancellationToken stop
    )
    {
        cycle = cycle with { Champion = training };
        if (rows is not null)
            cycle = await FindRenamesAsync(cycle, rows, table, stop);
        var schema = cycle.State.Schema;
        var label = schema.Identify(training.Label);
        var keepsLabel =
            schema.Identify(schema.Label ?? training.Label) == label
            && rows?.Schema.Any(column => schema.Identify(column.Name) == label) is not false;
        await ConvertHeldAsync(cycle, table, keepsLabel, stop);
        if (!keepsLabel)
            await store.ReopenAsync(cycle.Model, stop);
        if (rows is null)
            return new(cycle, rows, Kept: null, keepsLabel);
        if (keepsLabel)
        {
            rows = await ConvertAsync(cycle, rows, table, stop);
            return new(cycle, rows, rows, keepsLabel);
        }

        if (OutcomeColumns.CountOutcomes(rows) > 0)
            cycle = await cycles.ChangeAsync(
                cycle,
                state => state with { Schema = state.Schema.Retire(rows.Id.Version) },
                stop
            );

        var earlier = schema.Retired.FirstOrDefault(each => each.Label == training.Label)
            is { } returning
            ? await datasets.FindAsync(cycle.Dataset, returning.Dataset, stop)
            : null;
        return new(cycle, rows, earlier, keepsLabel);
    }

    /// <summary>Returns a table's values of some columns for some keys.</summary>
    public Task<TableCells> ReadCellsAsync(
        DatasetManifest table,
        string? key,
        IEnumerable<string> columns,
        IEnumerable<string> keys,
        CancellationToken stop
    )
    {
        var scalars = table.Schema.Where(column => column.Shape.Count == 0).ToList();
        List<DatasetColumn> read =
        [
            .. scalars.Where(column => column.Name == key),
            .. scalars.Where(column => column.Name != key && columns.Contains(column.Name)),
        ];
        return read is [var first, _, ..] && first.Name == key
            ? DedicatedThread.RunAsync(
                () => new TableCells(read, Read(table, read, stop), keys),
                stop
            )
            : Task.FromResult(TableCells.None);
    }

    private static List<string> NamesOf(DatasetManifest rows) =>
        [.. rows.Schema.Select(column => column.Name)];

    private static List<ShardPart> Rename(Cycle cycle, DatasetManifest rows, DatasetManifest table)
    {
        var renames = cycle.State.Schema.FindRenames(
            NamesOf(rows).Except(NamesOf(table)),
            NamesOf(table).Except(NamesOf(rows))
        );
        return [.. ShardPart.Of(rows).Select(part => part with { Renames = renames })];
    }

    private IEnumerable<DatasetBatch> Read(
        DatasetManifest rows,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken stop
    ) => reader.Read(rows, [.. columns.Select(column => column.Name)], stop);

    // They are stored before the rows are renamed, which could not show them again.
    private async Task<Cycle> FindRenamesAsync(
        Cycle cycle,
        DatasetManifest rows,
        DatasetManifest table,
        CancellationToken stop
    )
    {
        var search = new ColumnRenames(
            rows.Schema,
            cycle.State.Schema,
            table.Schema,
            cycle.Champion,
            cycle.Policy.Key
        );
        var found = search.IsPossible
            ? await DedicatedThread.RunAsync(
                () =>
                    search.Find(
                        Read(rows, search.EarlierColumns, stop),
                        Read(table, search.TableColumns, stop)
                    ),
                stop
            )
            : ReadOnlyDictionary<string, string>.Empty;
        return await cycles.ChangeAsync(
            cycle,
            state => state with { Schema = state.Schema.Rename(found, NamesOf(table)) },
            stop
        );
    }

    // A correction or an acceptance must not bring a held row of another label back.
    private async Task ConvertHeldAsync(
        Cycle cycle,
        DatasetManifest table,
        bool keepsLabel,
        CancellationToken stop
    )
    {
        if (await datasets.FindAsync(cycle.HeldDataset, version: null, stop) is not { } held)
            return;

        var parts = keepsLabel ? Rename(cycle, held, table) : [];
        if (parts is not [{ Renames.Count: 0 }, ..])
            await datasets.RewriteAsync(
                cycle.HeldDataset,
                cycle.Model,
                held,
                parts is [var part, ..] ? [.. held.Schema.Select(part.Rename)] : held.Schema,
                parts,
                stop
            );
    }

    private async Task<DatasetManifest> ConvertAsync(
        Cycle cycle,
        DatasetManifest rows,
        DatasetManifest table,
        CancellationToken stop
    )
    {
        if (Rename(cycle, rows, table) is not [var first, ..] parts)
            return rows;

        List<DatasetColumn> renamed = [.. rows.Schema.Select(first.Rename)];
        var previous = cycle.State.Schema;
        List<string> added =
        [
            .. NamesOf(table)
                .Except(renamed.Select(column => column.Name))
                .Union(
                    cycle.Champion.Inputs.ExceptBy(
                        previous.Columns.Select(previous.Identify),
                        previous.Identify
                    )
                )
                .Where(name =>
                    !OutcomeColumns.IsOwn(name) && name != cycle.Champion.Config.Outcomes?.KnownAt
                ),
        ];
        var key = renamed.FindIndex(column => column.Name == cycle.Policy.Key);
        var cells =
            key < 0
                ? TableCells.None
                : await ReadCellsAsync(
                    table,
                    cycle.Policy.Key,
                    added,
                    ReadKeys(rows.Schema[key]),
                    stop
                );
        if (cells.IsEmpty && first.Renames!.Count == 0)
            return rows;

        List<DatasetColumn> schema =
        [
            .. renamed.UnionBy(table.Schema.Where(column => added.Contains(column.Name)), column =>
                column.Name
            ),
        ];
        if (!cells.IsEmpty)
            parts = parts.ConvertAll(part =>
                part with
                {
                    Change = batch => cells.Complete(batch, schema),
                }
            );
        return (
            await datasets.RewriteAsync(cycle.Dataset, cycle.Model, rows, schema, parts, stop)
        )!;

        IEnumerable<string> ReadKeys(DatasetColumn column) =>
            from batch in Read(rows, [column, OutcomeColumns.Id], stop)
            from row in Enumerable.Range(0, batch.Rows)
            where batch.Columns[1].Texts![row] is not null
            select RowId.TextOf(column, batch.Columns[0], row) ?? "";
    }
}
