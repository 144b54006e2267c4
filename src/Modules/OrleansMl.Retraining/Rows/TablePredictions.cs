using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Models;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Tensors;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Tables;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Retraining.Rows;

/// <summary>Stores the <see cref="TableCases"/> of a user's training as predictions of its version, so that reports by key find them.</summary>
internal sealed class TablePredictions(
    IQualityStore predictions,
    IOutcomeRowStore store,
    OutcomeDatasets datasets,
    RowScoring scoring,
    ModelSignatures signatures,
    ErasedOutcomes erased,
    TimeProvider time,
    IClusterUpgrade? upgrade = null
)
{
    private const int RowsAtOnce = 1_000;

    /// <summary>Makes reports with unknown keys wait for the next cycle, if that has cases to store. Returns whether it has.</summary>
    /// <param name="trained">The rows that the served version was trained on.</param>
    public async Task<bool> RequestAsync(
        RetrainedTask served,
        DatasetManifest trained,
        string? key,
        CancellationToken stop
    )
    {
        var model = served.Version.Id.Name;
        if (
            key is null
            || trained.Id.Name == RetrainingNames.Dataset(model)
            || !MayHaveCases(served, trained)
            || (upgrade is not null && await upgrade.IsOpenAsync(stop))
        )
            return false;

        var changed = await store.ChangeStateAsync(
            model,
            state =>
                state.Opening is { IsStored: true } done && done.Concerns(trained.Id, key)
                    ? state
                    : state with
                    {
                        Opening = new(trained.Id, key, time.GetUtcNow(), IsStored: false),
                    },
            stop
        );
        return !changed.Opening!.IsStored;
    }

    /// <summary>Stores the cases of a plan, and records each in it. After a crash, the next plan finds them by their keys.</summary>
    /// <param name="trained">The table's rows with their features.</param>
    /// <param name="schema">The columns of the outcomes.</param>
    public async Task StoreAsync(
        Cycle cycle,
        TablePlan plan,
        DatasetManifest trained,
        IReadOnlyList<DatasetColumn> schema,
        CancellationToken stop
    )
    {
        List<DatasetColumn> columns =
        [
            .. trained.Schema.Where(column =>
                !OutcomeColumns.IsOwn(column.Name)
                && column.Name != cycle.Champion.Label
                && OutcomeColumns.IndexOf(schema, column.Name) >= 0
            ),
        ];
        Queue<TableCase> left = new(plan.Cases.OrderBy(each => each.Row.Position));
        var position = 0L;
        foreach (var shard in trained.Shards)
        {
            var first = position;
            position += shard.Rows;
            if (!HasCaseBefore(position))
                continue;

            foreach (var batch in await datasets.ReadAsync(shard, columns, stop))
            {
                Dictionary<int, TableCase> cases = [];
                while (HasCaseBefore(first + batch.Rows))
                    cases.Add((int)(left.Peek().Row.Position - first), left.Dequeue());
                foreach (var some in cases.Chunk(RowsAtOnce))
                    await StoreAsync(cycle, plan, columns, batch, some.ToDictionary(), stop);
                first += batch.Rows;
            }
        }

        foreach (var some in plan.Labels.Chunk(RowsAtOnce))
            await JoinAsync(
                cycle,
                [.. some.Select(each => ToOutcome(each.Stored.Prediction, each.Row, null))],
                stop
            );

        bool HasCaseBefore(long end) => left.TryPeek(out var next) && next.Row.Position < end;
    }

    // The default outcome may have filled every gap.
    private static bool MayHaveCases(RetrainedTask task, DatasetManifest trained) =>
        task.Config.Outcomes?.Default is not null
        || trained
            .Statistics.SelectMany(split => split.Columns)
            .Any(column => column.Column == task.Label && column.Missing > 0);

    private static GroundTruthOutcome ToOutcome(
        LoggedPrediction prediction,
        TableRow row,
        DateTimeOffset? knownAt
    ) =>
        new(
            prediction.Id,
            prediction.Row,
            prediction.Version,
            prediction.At,
            row.Label!.Value.Label,
            row.Label.Value.Number
        )
        {
            KnownAt = knownAt,
            Key = row.Key,
            ReportId = prediction.Id,
        };

    /// <summary>Writes rows as requests that have sent every column, so that an erasure finds them by the same values as in the table.</summary>
    private static IEnumerable<string> WriteInputs(
        ModelSignature signature,
        List<DatasetColumn> columns,
        DatasetBatch batch,
        int[] rows
    )
    {
        var inputs = DatasetInputs.Of(signature, columns);
        var read = inputs.Read([.. inputs.Columns.Select(ValuesOf)], rows);
        var others = columns
            .ExceptBy(inputs.Columns.Select(column => column.Name), column => column.Name)
            .Select(column => new KeptColumn(
                column.Name,
                Array.ConvertAll(rows, row => RowId.TextOf(column, ValuesOf(column), row))
            ));
        return ServedRows
            .Write(
                signature,
                read.Tensors,
                new("", "") { Imputed = read.GetImputedInTensors(), Kept = [.. others] },
                key: null,
                rows.Length
            )
            .Select(row => row.Json);

        ColumnBatch ValuesOf(DatasetColumn column) =>
            batch.Columns[OutcomeColumns.IndexOf(columns, column.Name)];
    }

    /// <param name="cases">By their rows in the batch.</param>
    private async Task StoreAsync(
        Cycle cycle,
        TablePlan plan,
        List<DatasetColumn> columns,
        DatasetBatch batch,
        Dictionary<int, TableCase> cases,
        CancellationToken stop
    )
    {
        var version = cycle.Champion.Version;
        var values = await scoring.PredictAsync(version, columns, batch, [.. cases.Keys], stop);
        if (values.Count == 0)
            return;

        var inputs = WriteInputs(
            await signatures.GetAsync(version.Id, stop),
            columns,
            batch,
            [.. values.Select(each => each.Row)]
        );
        Dictionary<string, TableCase> byId = [];
        List<OutcomeRow> rows = [];
        foreach (var ((row, value), json) in values.Zip(inputs))
        {
            var each = cases[row];
            var id = TableQueries.Mark(
                new PredictionId(version.Id.Version, 0, each.At.ToUnixTimeMilliseconds(), 0),
                each.Row.Position
            );
            var prediction = new LoggedPrediction(
                $"{id}",
                0,
                id.Version,
                each.Reference,
                each.At,
                value
            )
            {
                Inputs = json,
                Key = each.Row.Key,
            };
            byId.Add(prediction.Id, each);
            rows.Add(new(prediction, each.Row.Label, IsRepeated: false) { KnownAt = each.KnownAt });
            plan.Await(each.Row, rows[^1].Identity);
        }

        var allowed = await erased.DropAsync(cycle.Model, rows, stop);
        await predictions.AddAsync(
            cycle.Model,
            cycle.Serving.Watch!.Quality!.WindowSeconds,
            [.. allowed.Select(row => row.Prediction)],
            stop
        );
        await JoinAsync(
            cycle,
            [
                .. allowed
                    .Where(row => row.Truth is not null)
                    .Select(row =>
                        ToOutcome(row.Prediction, byId[row.Prediction.Id].Row, row.KnownAt)
                    ),
            ],
            stop
        );
    }

    private async Task JoinAsync(
        Cycle cycle,
        List<GroundTruthOutcome> outcomes,
        CancellationToken stop
    )
    {
        if (outcomes.Count == 0)
            return;

        var quality = cycle.Serving.Watch!.Quality!;
        await predictions.JoinAsync(
            new(
                cycle.Model,
                new(QualityClock.Begin(quality, time.GetUtcNow()), quality.WindowSeconds),
                outcomes
                    .Select(outcome => outcome.Version)
                    .Distinct()
                    .ToDictionary(version => version, _ => cycle.Champion.Live.Evaluator)
            ),
            outcomes,
            stop
        );
    }
}
