using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Core.Reporting;
using OrleansMl.Retraining.Core.Screens;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Retraining.Rows;

/// <summary>Applies outcomes whose predictions a dataset may have already, because they were corrected or a cycle was interrupted.</summary>
internal sealed class RowCorrections(Cycles cycles, OutcomeDatasets datasets)
{
    /// <summary>Changes the training rows in place, and removes held rows and those with an implausible new label, which are checked again.</summary>
    /// <returns>The two datasets, the outcomes that need a new row, and how many training rows were changed.</returns>
    public async Task<(
        DatasetManifest Rows,
        DatasetManifest? Held,
        List<OutcomeRow> Added,
        int Changed
    )> ApplyAsync(
        Cycle cycle,
        DatasetManifest rows,
        DatasetManifest? held,
        IReadOnlyList<OutcomeRow> outcomes,
        CancellationToken cancellationToken
    )
    {
        var repeated = outcomes.Where(row => row.IsRepeated).ToDictionary(row => row.Identity);
        var wereHeld = await datasets.LocateAsync(
            held,
            repeated.Keys.ToHashSet(),
            cancellationToken
        );
        if (wereHeld.Count > 0)
            held = await RewriteAsync(
                cycle,
                held!,
                wereHeld.Values,
                batch => Remove(batch, held!.Schema, wereHeld.ContainsKey),
                cancellationToken
            );

        var stored = await datasets.LocateAsync(
            rows,
            repeated.Keys.Except(wereHeld.Keys).ToHashSet(),
            cancellationToken
        );
        var labeled = repeated
            .Values.Where(row => row.Truth is not null && stored.ContainsKey(row.Identity))
            .ToList();
        var faults = new LabelScreen(cycle.Champion, labeled, rows).CheckValues();
        var suspects = labeled
            .Where((_, row) => faults[row] is not null)
            .Select(row => row.Identity)
            .ToHashSet();

        var schema = rows.Schema;
        var changed = 0;
        if (stored.Count > 0)
        {
            // This comes first, because a repetition after a crash would find the labels changed already.
            var labels = await ReadLabelsAsync(
                cycle,
                schema,
                stored.Values,
                repeated,
                cancellationToken
            );
            await cycles.ChangeAsync(
                cycle,
                state =>
                    CorrectedLabels.Add(
                        state,
                        cycle.Champion,
                        labels.Select(each =>
                            suspects.Contains(each.Outcome.Identity)
                                ? each with
                                {
                                    Outcome = each.Outcome with { Truth = null },
                                }
                                : each
                        )
                    ),
                cancellationToken
            );
            rows = (await RewriteAsync(cycle, rows, stored.Values, Correct, cancellationToken))!;
        }

        return (
            rows,
            held,
            [
                .. outcomes.Where(row =>
                    row.Truth is not null
                    && (!stored.ContainsKey(row.Identity) || suspects.Contains(row.Identity))
                ),
            ],
            changed
        );

        DatasetBatch Correct(DatasetBatch batch)
        {
            var kept = Remove(batch, schema, row =>
                repeated.GetValueOrDefault(row) is { Truth: null } || suspects.Contains(row)
            );
            var predictions = OutcomeColumns.Identify(kept, schema);
            var corrected = OutcomeBatches.Replace(
                kept,
                schema,
                cycle.Champion.Label,
                (row, label) =>
                    repeated.TryGetValue(predictions[row], out var outcome)
                        ? cycle.Champion.SpellLabel(outcome)
                        : label
            );
            var place = OutcomeColumns.IndexOf(schema, cycle.Champion.Label);
            changed +=
                batch.Rows
                - kept.Rows
                + Enumerable
                    .Range(0, kept.Rows)
                    .Count(row =>
                        RowId.TextOf(schema[place], kept.Columns[place], row)
                        != RowId.TextOf(schema[place], corrected.Columns[place], row)
                    );
            return OutcomeScores.Correct(corrected, schema, repeated);
        }
    }

    private static DatasetBatch Remove(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema,
        Func<(string Id, long Row), bool> removes
    )
    {
        var predictions = OutcomeColumns.Identify(batch, schema);
        return BatchRows.Where(batch, schema, row => !removes(predictions[row]));
    }

    /// <summary>Returns the outcomes that have a row in some shards, with that row's label.</summary>
    private async Task<List<(OutcomeRow Outcome, string Stored)>> ReadLabelsAsync(
        Cycle cycle,
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetShard> shards,
        Dictionary<(string Id, long Row), OutcomeRow> outcomes,
        CancellationToken cancellationToken
    )
    {
        var label = schema[OutcomeColumns.IndexOf(schema, cycle.Champion.Label)];
        DatasetColumn[] columns = [OutcomeColumns.Id, OutcomeColumns.Row, label];
        List<(OutcomeRow, string)> labels = [];
        foreach (var shard in shards.Distinct())
        {
            foreach (var batch in await datasets.ReadAsync(shard, columns, cancellationToken))
            {
                foreach (var (row, prediction) in OutcomeColumns.Identify(batch, columns).Index())
                {
                    if (
                        outcomes.TryGetValue(prediction, out var outcome)
                        && RowId.TextOf(label, batch.Columns[^1], row) is { } text
                    )
                        labels.Add((outcome, text));
                }
            }
        }

        return labels;
    }

    private Task<DatasetManifest?> RewriteAsync(
        Cycle cycle,
        DatasetManifest dataset,
        IEnumerable<DatasetShard> affected,
        Func<DatasetBatch, DatasetBatch> change,
        CancellationToken cancellationToken
    )
    {
        var shards = affected.ToHashSet();
        return datasets.RewriteAsync(
            dataset.Id.Name,
            cycle.Model,
            dataset,
            dataset.Schema,
            [
                .. ShardPart
                    .Of(dataset)
                    .Select(part =>
                        shards.Contains(part.Shard) ? part with { Change = change } : part
                    ),
            ],
            cancellationToken
        );
    }
}
