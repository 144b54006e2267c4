using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Labeling;
using OrleansMl.Core.Retraining;

namespace OrleansMl.Services.Retraining;

/// <summary>Applies outcomes whose predictions a dataset may have already, because they were corrected or a cycle was interrupted.</summary>
internal sealed class RowCorrections(OutcomeDatasets datasets)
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
            rows = (await RewriteAsync(cycle, rows, stored.Values, Correct, cancellationToken))!;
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
            return corrected;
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
