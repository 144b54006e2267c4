using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Retraining.Core.Rules;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>
/// Replays a table through continuous training, on the table's clock. Between two cycles the champion predicts the rows of that time. A
/// cycle takes no time, and has the steps of <see cref="RetrainingFlow"/>: they call the same decision classes as those of a silo, and
/// keep in memory what those keep in grains and in the database. No person takes part, so nothing is accepted, approved or erased.
/// </summary>
public sealed class LoopReplay : IDisposable
{
    // The comparison with trainings from scratch learns about this many rows in all, so that it costs no more than the cycles.
    private const int RetrainedRows = 500_000;
    private const int MinRetrainings = 4;

    // With fewer known labels, a rule starts without the earlier rows if they cannot be learned, as in an application.
    private const int MinFirstLabels = 100;

    private readonly ReplayTable _table;
    private readonly ReplayClock _clock;
    private readonly ReplayTrainer _trainer;
    private readonly ReplayModel _model;
    private readonly ReplayPredictions _predictions;
    private readonly ReplayConstant _constant;
    private readonly ReplayScorer _scorer;
    private readonly ReplayReport _report;
    private readonly ReplayCollect _collect;
    private readonly ReplayReview _review;
    private readonly ReplayUpdate _update;
    private readonly ITrainingObserver _observer;
    private readonly FirstTable? _first;
    private readonly ReplayRule? _rule;
    private readonly List<string?> _notes = [];
    private readonly int? _periodsPerRetraining;
    private ReplayVersion? _retrained;
    private int _retrainedIn;
    private int _next;

    /// <summary>Runs the first training.</summary>
    /// <param name="shards">The rows that <paramref name="engine"/> trains on.</param>
    /// <exception cref="InvalidInputException">The settings do not fit the table, or the training fails.</exception>
    public LoopReplay(
        BacktestJob job,
        ReplayTable table,
        ReplayShards shards,
        IReplayEngine engine,
        ITrainingObserver observer
    )
    {
        var config = MatureLabels.WithDefaultOutcome(job.Training.GetConfig(), job.Settings.Policy);
        _table = table;
        _observer = observer;
        _clock = new(table, job.Settings);
        _next = _clock.FirstRow;
        _rule = job.Settings.Rule is { } column ? new(table, config, column) : null;
        ReportProgress();

        var policy = job.Settings.Policy with
        {
            HasRule = _rule is not null,
            CandidateInputs = ListCandidates(config, job.Settings.Policy),
        };
        _trainer = new(job, engine, policy);
        (_first, var given) = TrainFirst(config, shards);
        _model = new(
            shards,
            _rule is null ? null : _trainer.CreateRule(_rule, number: 1, rows: null, _clock.Start),
            given,
            _first?.Rows,
            policy
        );
        var task = _model.First.Task;
        if (RetrainingPolicyChecks.Problems(_model.Policy, task).FirstOrDefault() is { } problem)
            throw new InvalidInputException(problem);

        var (labels, note) = FirstTable.FindScoredLabels(table, config);
        _notes.AddRange(_first?.Note is null ? null : $"At the start: {_first.Note}", note);
        var retrainings = Math.Max(MinRetrainings, RetrainedRows / table.Times.Length);
        _periodsPerRetraining = job.Settings.SkipsRetraining
            ? null
            : (_clock.Periods + retrainings - 1) / retrainings;
        if (_periodsPerRetraining > 1)
            _notes.Add(
                FormattableString.Invariant(
                    $"The comparison retrains every {_periodsPerRetraining} periods."
                )
            );

        _scorer = new(task);
        _constant = new(task);
        _report = new(table, _clock, _scorer, labels, hasRetrained: !job.Settings.SkipsRetraining);
        _predictions = new(table, _clock, _model);
        var comparer = new ReplayComparer(_model, shards);
        _collect = new(_model, shards, _predictions, _constant, _rule, _report);
        _review = new(_model, shards, comparer, _report);
        _update = new(
            _model,
            _trainer,
            comparer,
            new(_model, shards, _trainer, _collect, _report),
            _rule,
            _report
        );
    }

    /// <summary>Replays the rows after the start.</summary>
    /// <param name="rows">Receives <see cref="BacktestResult.RowsFile"/>.</param>
    /// <exception cref="OperationCanceledException">The observer's token was cancelled.</exception>
    public BacktestResult Run(TextWriter rows)
    {
        if (_first is null)
            _collect.Begin(_table.Schema, _clock.Start);
        else
            _collect.Begin(_first, _clock.Start);

        // The first training is compared with the rule at once.
        if (_rule is not null)
            _update.Run(_clock.Start);

        var cycles = 0;
        for (var now = FindNextCycle(_clock.Start); now < _clock.End; now = FindNextCycle(now))
        {
            PredictUntil(now);
            RunCycle(now);
            Retrain(now);
            cycles++;
        }

        PredictUntil(_clock.End);
        _report.Write(rows);
        return _report.Conclude(
            _first?.Labels ?? 0,
            cycles,
            _notes.Append(_predictions.DescribeLate()).OfType<string>()
        );
    }

    /// <summary>Deletes the models' files.</summary>
    public void Dispose()
    {
        _retrained?.Dispose();
        _model.Dispose();
    }

    // A model's settings may name columns that this table lacks, or that are no inputs of this replay.
    private string[]? ListCandidates(TrainingConfig config, RetrainingPolicy policy) =>
        _rule is null && policy.CandidateInputs is null
            ? null
            :
            [
                .. from column in _rule?.Inputs ?? RuleVersions.SelectInputs(config, _table.Schema)
                where column.Shape is []
                where _rule is not null || policy.CandidateInputs!.Contains(column.Name)
                select column.Name,
            ];

    private (FirstTable? Rows, ReplayVersion? Version) TrainFirst(
        TrainingConfig config,
        ReplayShards shards
    )
    {
        if (_clock.FirstRow == 0)
            return default;

        try
        {
            var first = new FirstTable(_table, _clock, config, shards);
            return (first, _trainer.TrainFirst(first.Rows, _rule is null ? 1 : 2, _clock.Start));
        }
        catch (InvalidInputException error)
            when (_rule is not null
                && _table.KnownAt.Count(known => known < _clock.Start) < MinFirstLabels
            )
        {
            _notes.Add(
                $"The rule starts without the earlier rows, which cannot be learned: {error.Message}"
            );
            return default;
        }
    }

    private DateTimeOffset FindNextCycle(DateTimeOffset after)
    {
        var earliest = _clock.FindEarliest(after);
        var scheduled = _clock.FindScheduled(earliest);
        if (!_clock.HasTriggers || _predictions.FindDue(after, scheduled) is not { } due)
            return scheduled;
        return due > earliest ? due : earliest;
    }

    private void PredictUntil(DateTimeOffset time)
    {
        var champion = _model.Champion;
        var calibration = _model.State.Calibration.Find(_model.Policy);
        var constant = _constant.IsEmpty ? null : _scorer.Costs.Decide(_constant.Predict());
        for (var end = _table.CountBefore(time); _next < end; ReportProgress())
        {
            var batch = BatchRows.Slice(
                _table.Rows,
                _next,
                Math.Min(ShardRuns.BlockRows, end - _next)
            );
            var served = _predictions.Serve(batch);
            var first = champion == _model.First ? served : Predict(_model.First, batch);
            var retrained = _retrained is null ? first : Predict(_retrained, batch);
            var rule = _rule?.Predict(batch, _table.Schema);
            foreach (var (row, value) in served)
            {
                if (
                    first.TryGetValue(row, out var ofFirst)
                    && retrained.TryGetValue(row, out var ofRetrained)
                )
                    _report.Add(
                        _next + row,
                        champion.Task,
                        calibration,
                        value,
                        // Without any label, the rule is all that is known.
                        constant ?? rule![row],
                        ofFirst,
                        ofRetrained,
                        rule?[row]
                    );
            }
            _next += batch.Rows;
        }
    }

    private Dictionary<int, PredictedValue> Predict(ReplayVersion version, DatasetBatch batch) =>
        version.Predict(batch, _table.Schema, batch.RowsOf(null)).ToDictionary();

    private void RunCycle(DateTimeOffset now)
    {
        _observer.Stop.ThrowIfCancellationRequested();
        _observer.OnActivity();
        try
        {
            _collect.Run(now);
            _review.Run(now);
            _update.Run(now);
        }
        catch (InvalidInputException error)
        {
            _report.Add(now, BacktestEventKind.Failed, version: null, error.Message);
        }

        _model.Prune();
    }

    private void Retrain(DateTimeOffset now)
    {
        var rows = _model.Outcomes.Latest;
        var learned = _retrained?.Snapshot.Lineage.Dataset?.Version ?? _model.State.SourceCopy;
        if (
            !(_clock.PeriodOf(now) - _retrainedIn >= _periodsPerRetraining)
            || rows.Id.Version == learned
            || _model.First.Task.IsRule
        )
            return;

        _retrainedIn = _clock.PeriodOf(now);
        try
        {
            var next = _trainer.Retrain(
                _model.First.Task,
                rows,
                _model.State.Config,
                _model.NextVersion,
                now
            );
            _retrained?.Dispose();
            _retrained = next;
        }
        catch (InvalidInputException error)
        {
            _report.Add(
                now,
                BacktestEventKind.Failed,
                version: null,
                $"The training from scratch for the comparison failed: {error.Message}"
            );
        }
    }

    private void ReportProgress()
    {
        _observer.Stop.ThrowIfCancellationRequested();
        _observer.OnProgress(
            new()
            {
                Step = _next - _clock.FirstRow,
                TotalSteps = _table.Times.Length - _clock.FirstRow,
                Epoch = 1,
                Epochs = 1,
            },
            []
        );
    }
}
