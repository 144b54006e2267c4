using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Core.Races;
using OrleansMl.Retraining.Core.Screens;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>The step <see cref="RetrainingFlow.Collect"/> of a replay. <see cref="Maturity"/>, <see cref="OutcomeCollection"/> and <see cref="Race"/> decide.</summary>
internal sealed class ReplayCollect(
    ReplayModel model,
    ReplayShards shards,
    ReplayPredictions predictions,
    ReplayConstant constant,
    ReplayRule? rule,
    ReplayReport report
)
{
    /// <summary>Turns continuous training on: copies the first training's rows, stores its open cases, calibrates on them, and runs the first cycle's collecting.</summary>
    public void Begin(FirstTable first, DateTimeOffset now)
    {
        var champion = model.First.Task;
        var schema = OutcomeColumns.Of(first.Rows.Schema, champion, model.Policy);
        List<DatasetBatch> batches =
        [
            .. first
                .Read()
                .Select(batch => OutcomeBatches.Project(batch, first.Rows.Schema, schema)),
        ];
        batches.ForEach(batch => AddToBaselines(batch, schema));
        var cases = first.FindCases(champion, now, ReplayClock.Add(now, -predictions.Deadline));
        predictions.Open(cases);
        model.State = model.State with
        {
            CreatedAt = now,
            Source = first.Rows.Id,
            SourceCopy = model.Outcomes.Replace(schema, WithoutCases()).Id.Version,
            Config = champion.Version.Lineage.Config!,
            Schema = new TrainedSchema().Follow(champion, champion.Version.Id.Version),
            Delays = first.Delays,
        };
        if (rule is null)
            Calibrate(model.First, now);

        Run(now);

        IEnumerable<DatasetBatch> WithoutCases()
        {
            HashSet<long> stored = [.. cases.Select(each => each.Row.Position)];
            var position = 0L;
            foreach (var batch in batches)
            {
                if (
                    BatchRows.Where(batch, schema, row => !stored.Contains(position + row)) is
                    { Rows: > 0 } rest
                )
                    yield return rest;
                position += batch.Rows;
            }
        }
    }

    /// <summary>Turns continuous training on for a rule without rows.</summary>
    public void Begin(IReadOnlyList<DatasetColumn> columns, DateTimeOffset now)
    {
        var champion = model.Champion.Task;
        model.State = model.State with
        {
            CreatedAt = now,
            SourceCopy = model
                .Outcomes.Replace(OutcomeColumns.Of(columns, champion, model.Policy), [])
                .Id.Version,
            Config = champion.Version.Lineage.Config!,
            Schema = new TrainedSchema().Follow(champion, champion.Version.Id.Version),
        };
        Run(now);
    }

    public void Run(DateTimeOffset now)
    {
        model.State = model.State with { UnknownOutcomes = predictions.CountLate(now) };
        var cases = predictions.ReadCases(
            model.State.Collecting.KeepYoung(ReplayClock.Add(now, -predictions.Deadline)),
            now
        );
        var maturity = Maturity.Of(cases, model.Champion.Task, model.Policy, model.State, now);
        var total = new CollectedRows { LeftOut = predictions.Settle(maturity, now) };
        total = total with { Corrected = Correct(predictions.ClaimCorrections(now)) };
        foreach (
            var outcomes in predictions
                .Claim(maturity.Before, now)
                .Select(maturity.Weigh)
                .Chunk(OutcomeCollection.RowsAtOnce)
        )
            total = Store(outcomes, total, now);

        model.State = OutcomeCollection.Conclude(
            maturity.ApplyTo(model.State, hasAddedRows: total.Added > 0),
            model.Policy,
            total,
            model.Outcomes.Latest.Rows,
            now
        );
        WriteYoung(maturity, now);
    }

    /// <summary>Starts the calibration that the policy asks for from the rows that a version held out.</summary>
    public void Calibrate(ReplayVersion version, DateTimeOffset now)
    {
        if (model.Policy is { Interval: null, Calibrate: false })
            return;

        var rows = model.FindRows(version.Snapshot.Lineage.Dataset!.Value);
        var schema = rows.Schema;
        List<DatasetBatch> batches =
        [
            .. shards.Read(rows, [.. schema.Select(column => column.Name)]),
        ];
        var label = OutcomeColumns.IndexOf(schema, version.Task.Label);
        var heldOut = new HeldOutOutcomes(version.Task, schema[label], version.FindJudged(rows));
        var position = batches.Sum(batch => (long)batch.Rows);
        foreach (var batch in Enumerable.Reverse(batches))
        {
            position -= batch.Rows;
            heldOut.Add(
                batch.Columns[label],
                version.Predict(
                    batch,
                    schema,
                    heldOut.Select(batch, batch.Columns[label], position)
                )
            );
        }

        model.State = model.State with
        {
            Calibration = new CalibrationState().Add(model.Policy, heldOut.Rows, now),
        };
    }

    private void AddToBaselines(DatasetBatch rows, IReadOnlyList<DatasetColumn> schema)
    {
        constant.Add(rows, schema);
        rule?.Add(rows, schema);
    }

    /// <summary>Replaces default outcomes by their late reports, and returns how many rows had one.</summary>
    private int Correct(List<OutcomeRow> reports)
    {
        var task = model.Champion.Task;
        var rows = model.Outcomes.Latest;
        var faults = new LabelScreen(task, reports, rows).CheckValues();
        var byRow = reports
            .Where((_, index) => faults[index] is null)
            .ToDictionary(report => (long)report.Prediction.Row);
        if (byRow.Count == 0)
            return 0;

        List<(OutcomeRow, string)> changes = [];
        model.Outcomes.Rewrite(
            shard =>
                shard.SinceVersion > model.State.SourceCopy
                && shards
                    .Read(rows with { Shards = [shard] }, [OutcomeColumns.Row.Name])
                    .Any(batch => batch.Columns[0].Integers!.Any(byRow.ContainsKey)),
            Relabel
        );
        model.State = CorrectedLabels.Add(model.State, task, changes);
        return changes.Count;

        DatasetBatch Relabel(DatasetBatch batch)
        {
            var identities = OutcomeColumns.Identify(batch, rows.Schema);
            return OutcomeBatches.Replace(batch, rows.Schema, task.Label, (row, label) =>
            {
                if (!byRow.TryGetValue(identities[row].Row, out var report))
                    return label;

                changes.Add((report, label!));
                return task.SpellLabel(report);
            });
        }
    }

    private CollectedRows Store(OutcomeRow[] outcomes, CollectedRows total, DateTimeOffset now)
    {
        var (collection, history) = OpenCollection();
        var screened = collection.Screen(outcomes, history, now);
        var race = EnterRace(outcomes, screened, now);
        if (screened.Faults is [_, ..] faults)
        {
            model.Hold(faults, now);
            report.Hold(
                now,
                outcomes
                    .Where((_, row) => screened.Reasons[row] is not null)
                    .Select(row => row.Prediction.Row)
                    .Zip(faults)
            );
        }

        var sound = screened.SelectSound();
        if (sound.Rows > 0)
        {
            model.Outcomes.Append(screened.Schema, sound);
            AddToBaselines(sound, screened.Schema);
        }

        model.State = screened.ApplyTo(model.State) with { Race = race };
        return total with
        {
            Added = total.Added + sound.Rows,
            Held = total.Held + screened.Faults.Count,
        };
    }

    private RaceState EnterRace(
        OutcomeRow[] outcomes,
        ScreenedOutcomes screened,
        DateTimeOffset now
    )
    {
        var race = new Race(model.Cycle);
        List<OutcomeRow> sound = [.. outcomes.Where((_, row) => screened.Reasons[row] is null)];
        if (sound.Count == 0)
            return race.State;

        var ofFirst = model.Find(race.State.First) is { Task.IsRule: false } first
            ? first
                .Predict(screened.SelectSound(), screened.Schema, race.ChooseSample(sound))
                .ToDictionary()
            : null;
        return race.Add(sound, model.Outcomes.Latest, ofFirst, now);
    }

    private void WriteYoung(Maturity maturity, DateTimeOffset now)
    {
        var young = predictions
            .ReadYoung(maturity.Before, OutcomeCollection.MaxYoungRows, now)
            .FindAll(row => !maturity.Unreachable.Contains(row.Prediction.At, lacksKey: true));
        var selected =
            young.Count > 0 && OpenCollection() is var (collection, history)
                ? collection.SelectYoung(young, history)
                : null;
        var state = model.State;
        if (
            selected is not null
            && state.OpenVersion is not null
            && selected.Digest == state.Collecting.OpenDigest
        )
            return;

        model.State = state with
        {
            OpenVersion = selected is null
                ? null
                : model.Open.Replace(selected.Schema, [selected.Batch]).Id.Version,
            Collecting = state.Collecting with { OpenDigest = selected?.Digest ?? 0 },
        };
    }

    private (OutcomeCollection Collection, List<DatasetBatch> History) OpenCollection()
    {
        var collection = new OutcomeCollection(
            model.Champion.Task,
            model.Policy,
            model.State,
            model.Outcomes.Latest
        );
        return (
            collection,
            [
                .. collection
                    .FindHistory()
                    .SelectMany(range => shards.Read(range, collection.CheckedColumns)),
            ]
        );
    }
}
