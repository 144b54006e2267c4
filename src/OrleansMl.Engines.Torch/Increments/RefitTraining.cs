using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Increments.Rows;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>Trains a model that is scored on held-out rows and then refitted on all rows. Updates and <c>refit: true</c> both run this way.</summary>
/// <remarks>
/// The newest rows matter most to a served model, but a model that has learned them cannot be scored on them. The run therefore fits twice. The
/// first fit, which the manual calls the judged fit, holds out validation and test rows: it tunes thresholds, gives the run's metrics, and its
/// test predictions are stored for later comparisons. The second, served fit repeats the method with those rows included. It cannot be scored,
/// so it gets a sanity check: if its loss on the rows that it has just learned is clearly above the first fit's, the first is served. Both fits
/// are deterministic, so an interrupted attempt starts again instead of writing checkpoints.
/// </remarks>
internal sealed class RefitTraining : ITrainingAttempt
{
    private const int Fits = 2;

    /// <summary>Fewer rows cannot show that one fit differs from another.</summary>
    private const int MinComparedRows = 30;

    /// <summary>The served fit has learned the held-out rows, so a clearly higher loss on them means that it failed.</summary>
    private const double MaxRefitLossRatio = 1.25;

    /// <summary>Open rows that raise the loss on the newest mature rows to this multiple of a constant's are more likely a fault than a drift.</summary>
    private const double MaxOpenLossRatio = 3;

    /// <summary>A correction that lowers the loss to this fraction shows a shift.</summary>
    private const double ShiftLossRatio = 0.8;

    private readonly TrainingJob _job;
    private readonly TrainingPlan _plan;
    private readonly ITrainingObserver _observer;
    private readonly TrainingClock _clock;
    private readonly RefitMembers _members;
    private readonly List<MemberFit> _fits = [];
    private readonly List<string> _notes = [];
    private IReadOnlyList<MemberFit> _judged = [];
    private IReadOnlyList<MemberFit> _served = [];

    /// <param name="batcher">Opens the device; called only if a network is trained.</param>
    public RefitTraining(
        AttemptContext context,
        TrainingPlan plan,
        TableLoader loader,
        ITrainingObserver observer,
        Func<MicroBatcher> batcher
    )
    {
        _job = context.Job;
        _plan = plan;
        _observer = observer;
        _clock = new TrainingClock(context.Time, _job.TrainingSecondsBefore);
        Model = plan.Model;

        var trainer = new ModelFitter(
            _job,
            new QuietObserver(observer, () => Progress),
            context.Time,
            batcher,
            context.Record
        );
        _members = new RefitMembers(_job, plan, loader, trainer, Beat);
        if (context.Diagnosis is not { } diagnosis)
            return;

        // An update's scores describe a few recent rows, which says little about under- or overfitting.
        if (plan.Update is null || _job.ChecksSanity)
        {
            var rows = _members.Take(Rows.Learned(isServed: false, RowRoles.Sample));
            diagnosis.Inspect(
                _members.Plans[0].Plan with
                {
                    Continuation = null,
                },
                new TrainingTables(rows, rows, rows, [], rows),
                trainer
            );
        }
    }

    public TrainingProgress Progress =>
        new()
        {
            Step = _fits.Count,
            TotalSteps = Fits * Math.Max(1, _plan.Members.Count),
            Epoch = 1,
            Epochs = 1,
            ExamplesPerSecond = _clock.ExamplesPerSecond,
        };

    public double Seconds => _clock.Seconds;

    public IReadOnlyList<string> Notes =>
        [.. _notes.Union(_members.Notes).Union(_served.SelectMany(fit => fit.Model.Notes))];

    public ModelPlan Model { get; private set; }

    /// <summary>Target means hold the labels of learned rows, so predictions for those rows say little.</summary>
    private bool HasTargetMeans =>
        _members.Plans.Any(member => TargetEncoding.EncodedInputs(member.Plan.Model).Count > 0);

    private bool HasOpenRows => Rows.OpenPeriods > 0;

    private RefitRows Rows => _members.Rows;

    public bool Run()
    {
        _judged = Fit(isServed: false);
        if (_observer.HandOverRequested)
            return false;

        var heldOut = Rows.With(RowRoles.New).Except(Rows.Learned(isServed: false)).ToArray();
        _served = heldOut.Length == 0 && !HasOpenRows ? _judged : Fit(isServed: true);
        _notes.Add(Describe(heldOut.Length));
        if (HasOpenRows)
            CheckOpenRows();
        CheckServed(heldOut);
        DescribeShift();
        return true;
    }

    public IReadOnlyList<Evaluation> Evaluate()
    {
        var scores = new RefitScores(
            _members,
            _plan,
            _job.Dataset,
            [.. _judged.Select(fit => fit.Model)]
        );
        if (ThresholdTuning.IsNeeded(Model))
            Model = ThresholdTuning.Tune(
                Model,
                Rows.With(RowRoles.Validation) is [_, ..] validation
                    ? scores.Score(Model, validation)
                    : new(Model.Heads),
                "validation rows",
                _plan.Continuation?.Start.Plan
            );

        var evaluations = _clock.Pause(() => scores.Evaluate(Model).ToList());
        _notes.AddRange(scores.Warnings);
        _observer.OnProgress(Progress, [.. evaluations.Select(ToPoint)]);
        return evaluations;
    }

    public void Write(ModelFiles files)
    {
        int[] golden = [.. Enumerable.Range(0, (int)_members.RawInputs[0].Shape[0])];
        files.Write(ToTrained(_served), _members.RawInputs, Predict(_served, golden));

        var test = Rows.With(RowRoles.Test);
        var outputs = test.Length == 0 ? [] : ModelFiles.ToServed(Model, Predict(_judged, test));
        var carried = _served.SelectMany(
            (fit, i) =>
                fit.Carried.Select(array =>
                    array with
                    {
                        Name = CarriedArrays.NameOf(
                            ParameterNames.Member(i, _served.Count),
                            array.Name
                        ),
                    }
                )
        );
        if (HasOpenRows)
            carried = carried.Append(
                CarriedArrays.Of(
                    CarriedArrays.OpenUntil,
                    [Rows.With(RowRoles.Open).Max(row => Rows.Rows[row].Time)]
                )
            );
        files.WriteJudged(
            new JudgedPredictions(Array.ConvertAll(test, row => Rows.Rows[row].Position), outputs),
            ToTrained(_judged),
            carried
        );

        List<TrainedModelParameters> ToTrained(IReadOnlyList<MemberFit> fits) =>
            [
                .. fits.Select(fit => fit.Model.Trained)
                    .Zip(_members.Plans, (model, member) =>
                        model with
                        {
                            Weight = member.Weight,
                            Plan = ThresholdTuning.CopyTo(model.Plan, Model),
                        }
                    ),
            ];
    }

    public void Dispose() => _fits.ForEach(fit => fit.Model.Dispose());

    private List<MemberFit> Fit(bool isServed)
    {
        foreach (var member in _members.Members)
        {
            _fits.Add(member.Fit(isServed));
            _clock.Count(Rows.Rows.Length);
            _observer.OnProgress(Progress, []);
        }
        return _fits[^_members.Members.Count..];
    }

    private string Describe(int heldOut)
    {
        var learned = _plan.Update is null
            ? $"The run learned all {Plurals.Count(Rows.Rows.Length, "row")}"
            : $"The update learned {Plurals.Count(Rows.With(RowRoles.New).Length, "new row")}, together with {Plurals.Count(Rows.With(RowRoles.Sample | RowRoles.Recent).Length, "old row")}";
        if (HasOpenRows)
            learned +=
                $". Its correction also learned {Plurals.Count(Rows.OpenWeights.Count, "open row")}";
        if (heldOut == 0)
            return $"{learned}. The new rows are too few to hold any out.";
        return $"{learned}. The scores describe a fit without {heldOut:N0} of the {(_plan.Update is null ? "" : "new ")}rows. The served model is a second fit that includes them.";
    }

    /// <summary>The served fit aims at rows that nothing can judge yet. It may fit the mature ones worse, but only within reason.</summary>
    private void CheckOpenRows()
    {
        var newest = RowTables.Thin(Rows.With(RowRoles.New | RowRoles.Recent));
        var all = RowTables.Thin(Rows.With(RowRoles.New | RowRoles.Sample));
        var served = _members.LossOf(_served.Select(fit => fit.Model), newest);
        var judged = _members.LossOf(_judged.Select(fit => fit.Model), newest);
        if (served <= MaxOpenLossRatio * Math.Max(judged, _members.ConstantLossOf(all)))
            return;

        _notes.Add(
            $"Warning: following the open rows would raise the loss on the newest other rows from {judged:G4} to {served:G4}, so the first fit is served instead. Check the open rows for wrong values."
        );
        _served = _judged;
    }

    private void CheckServed(int[] heldOut)
    {
        var served = _members.LossOf(
            _served.Select(fit => fit.Model),
            heldOut.Length > 0 ? heldOut : Rows.With(RowRoles.New)
        );
        if (
            heldOut.Length > 0
            && _members.LossOf(_judged.Select(fit => fit.Model), heldOut) is var judged
            && (
                !double.IsFinite(served)
                || (
                    heldOut.Length >= MinComparedRows
                    && !HasTargetMeans
                    && !HasOpenRows
                    && served > MaxRefitLossRatio * judged
                )
            )
        )
        {
            _notes.Add(
                $"Warning: the second fit has the loss {served:G4} on the held-out rows, although it learned them, and the first fit {judged:G4}. The first fit is served instead. Check those rows for wrong values."
            );
            _served = _judged;
            served = judged;
        }

        if (!double.IsFinite(served))
            throw new InvalidInputException(
                $"The model's loss on the new rows of {_job.Dataset.Id} is {served}, so it was not registered. Check those rows for extreme values."
            );
    }

    private void DescribeShift()
    {
        if (Rows.LacksClass)
            _notes.Add(
                "The new rows lack a class that is frequent in the old rows. The update therefore keeps the dataset's class proportions, and does not favor recent rows."
            );

        var test = Rows.With(RowRoles.Test);
        if (test.Length < MinComparedRows || _judged.All(fit => fit.LongRun is null))
            return;

        var longRun = _members.LossOf(_judged.Select(fit => fit.LongRun ?? fit.Model), test);
        var corrected = _members.LossOf(_judged.Select(fit => fit.Model), test);
        if (corrected < ShiftLossRatio * longRun)
            _notes.Add(
                $"The new rows show a shift, which the update follows: favoring recent rows lowers the loss on the {test.Length:N0} test rows by {100 * (1 - (corrected / longRun)):0}%. If no change was expected, check the rows."
            );
    }

    private IReadOnlyList<HeadPrediction> Predict(IReadOnlyList<MemberFit> fits, int[] rows) =>
        _members.Predict(fits.Select(fit => fit.Model), rows);

    private MetricPoint ToPoint(Evaluation evaluation) =>
        new()
        {
            Step = Progress.Step,
            Epoch = 1,
            Series = evaluation.Split,
            ElapsedSeconds = _clock.Seconds,
            Values = evaluation
                .Metrics.Where(metric => double.IsFinite(metric.Value))
                .ToDictionary(),
        };

    private void Beat()
    {
        _observer.Stop.ThrowIfCancellationRequested();
        _observer.OnActivity();
    }
}
