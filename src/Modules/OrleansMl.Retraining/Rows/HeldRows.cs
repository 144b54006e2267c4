using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Retraining.Rows;

/// <summary>
/// Keeps rows out of training in a dataset of their own, with an alert. A move adds the rows that its target lacks before it removes them
/// from their source, so it can be repeated after a crash.
/// </summary>
internal sealed class HeldRows(Cycles cycles, OutcomeDatasets datasets, TimeProvider time)
{
    /// <summary>Begins the sentence about rows that a step has held back.</summary>
    public const string Finding = "Held back";

    /// <summary>Holds rows back.</summary>
    /// <param name="reasons">The reason for each row of the batches.</param>
    /// <returns>The cycle, and a sentence about the rows.</returns>
    public async Task<(Cycle Cycle, string Note)> AddAsync(
        Cycle cycle,
        DatasetManifest? held,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetBatch> batches,
        IReadOnlyList<HoldReason> reasons,
        CancellationToken cancellationToken
    )
    {
        var added = await AppendAsync(cycle, held, schema, batches, reasons, cancellationToken);
        var now = time.GetUtcNow();
        return (
            await cycles.ChangeAsync(
                cycle,
                state =>
                    HeldIncidents.Record(state, cycle.Champion, reasons, added.Id.Version, now),
                cancellationToken
            ),
            $"{Finding} {Plurals.Count(reasons.Count, "row")}. {HeldIncidents.FindMain(reasons).Message}"
        );
    }

    /// <summary>Moves the rows that some versions of the dataset added out of training.</summary>
    /// <returns>The cycle, and a sentence about the rows; null if there are none.</returns>
    public async Task<(Cycle Cycle, string? Note)> TakeAsync(
        Cycle cycle,
        int after,
        int through,
        HoldReason reason,
        CancellationToken cancellationToken
    )
    {
        var rows = (await datasets.FindAsync(cycle.Dataset, version: null, cancellationToken))!;
        var held = await datasets.FindAsync(cycle.HeldDataset, version: null, cancellationToken);
        var (taken, kept) = ShardPart.Divide(rows, version =>
            version > after && version <= through
        );
        if (taken.Count == 0)
            return (cycle, null);

        string? note = null;
        if (await ReadMissingAsync(taken, held, cancellationToken) is [_, ..] batches)
            (cycle, note) = await AddAsync(
                cycle,
                held,
                rows.Schema,
                batches,
                [.. Enumerable.Repeat(reason, batches.Sum(batch => batch.Rows))],
                cancellationToken
            );
        await datasets.RewriteAsync(
            cycle.Dataset,
            cycle.Model,
            rows,
            rows.Schema,
            kept,
            cancellationToken
        );
        return (cycle, note);
    }

    /// <summary>Moves the rows of the last incident into training, and lets further rows with the same change pass.</summary>
    public async Task<(Cycle Cycle, DatasetManifest Rows, string Note)> AcceptAsync(
        Cycle cycle,
        DatasetManifest rows,
        CancellationToken cancellationToken
    )
    {
        var held = await datasets.FindAsync(cycle.HeldDataset, version: null, cancellationToken);

        // Corrections and erasures can leave an incident without rows.
        var newest = held?.Shards.Max(shard => shard.SinceVersion);
        var incident = cycle.State.Incidents.LastOrDefault(each => each.FirstVersion <= newest);
        var (taken, kept) = ShardPart.Divide(held, version => version >= incident?.FirstVersion);
        var target = OutcomeColumns.Widen(rows.Schema, held);
        List<DatasetBatch> batches =
        [
            .. (await ReadMissingAsync(taken, rows, cancellationToken))
                .Select(batch => Select(batch, isLearnable: true))
                .Where(batch => batch.Rows > 0)
                .Select(batch => OutcomeBatches.Project(batch, held!.Schema, target)),
        ];
        if (batches.Count > 0)
            rows = await datasets.AppendAsync(
                cycle.Dataset,
                cycle.Model,
                rows,
                target,
                batches,
                cancellationToken
            );

        var left = taken.Select(part =>
            part with
            {
                Change = batch => Select(batch, isLearnable: false),
            }
        );
        var remaining =
            taken.Count > 0
                ? await datasets.RewriteAsync(
                    cycle.HeldDataset,
                    cycle.Model,
                    held,
                    held!.Schema,
                    [.. kept, .. left],
                    cancellationToken
                )
                : held;
        var unlearnable = (remaining?.Rows ?? 0) - kept.Sum(part => part.Rows);
        var accepted = taken.Sum(part => part.Rows) - unlearnable;
        cycle = await cycles.ChangeAsync(
            cycle,
            state =>
                state with
                {
                    Accepts = false,
                    HeldAlert = null,
                    Incidents =
                    [
                        .. state.Incidents.Where(each =>
                            each.FirstVersion < incident?.FirstVersion
                        ),
                    ],
                    Screen = state.Screen with
                    {
                        Accepted = [.. state.Screen.Accepted.Union(incident?.Subjects ?? [])],
                    },
                },
            cancellationToken
        );
        return (
            cycle,
            rows,
            $"Accepted {Plurals.Count(accepted, "held row")}."
                + (
                    unlearnable > 0
                        ? $" Left {Plurals.Count(unlearnable, "row")} that the model cannot learn, because a label is missing or no class."
                        : ""
                )
        );

        DatasetBatch Select(DatasetBatch batch, bool isLearnable)
        {
            var schema = held!.Schema;
            var label = OutcomeColumns.IndexOf(schema, cycle.Champion.Label);
            var causes = batch
                .Columns[OutcomeColumns.IndexOf(schema, OutcomeColumns.Cause.Name)]
                .Texts!;
            return BatchRows.Where(batch, schema, row => CanLearn(row) == isLearnable);

            bool CanLearn(int row) =>
                cycle.Champion.CanLearn(causes[row])
                && RowId.TextOf(schema[label], batch.Columns[label], row) is not null;
        }
    }

    private Task<DatasetManifest> AppendAsync(
        Cycle cycle,
        DatasetManifest? held,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetBatch> batches,
        IReadOnlyList<HoldReason> reasons,
        CancellationToken cancellationToken
    )
    {
        // Columns that the other dataset has lost stay, because an erasure may need them.
        IReadOnlyList<DatasetColumn> columns =
        [
            .. OutcomeColumns
                .Widen(schema, held)
                .UnionBy(held?.Schema ?? [OutcomeColumns.Cause], column => column.Name),
        ];
        List<DatasetBatch> marked = [];
        foreach (var batch in batches)
        {
            var first = marked.Sum(each => each.Rows);
            marked.Add(
                OutcomeBatches.Replace(
                    OutcomeBatches.Project(batch, schema, columns),
                    columns,
                    OutcomeColumns.Cause.Name,
                    (row, _) => reasons[first + row].Cause
                )
            );
        }

        return datasets.AppendAsync(
            cycle.HeldDataset,
            cycle.Model,
            held,
            columns,
            marked,
            cancellationToken
        );
    }

    private async Task<List<DatasetBatch>> ReadMissingAsync(
        IEnumerable<ShardPart> parts,
        DatasetManifest? target,
        CancellationToken cancellationToken
    )
    {
        List<(
            DatasetBatch Batch,
            IReadOnlyList<DatasetColumn> Schema,
            (string Id, long Row)[] Predictions
        )> read = [];
        foreach (var part in parts)
            read.AddRange(
                part.Select(await datasets.ReadAsync(part.Shard, part.Schema, cancellationToken))
                    .Select(cut =>
                        (cut.Batch, part.Schema, OutcomeColumns.Identify(cut.Batch, part.Schema))
                    )
            );

        var moved = await datasets.LocateAsync(
            target,
            read.SelectMany(each => each.Predictions).ToHashSet(),
            cancellationToken
        );
        return
        [
            .. read.Select(each =>
                    BatchRows.Where(each.Batch, each.Schema, row =>
                        each.Predictions[row].Id is not null
                        && !moved.ContainsKey(each.Predictions[row])
                    )
                )
                .Where(batch => batch.Rows > 0),
        ];
    }
}
