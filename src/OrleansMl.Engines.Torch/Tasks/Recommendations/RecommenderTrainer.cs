using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks.Recommendations;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Trains a recommender from counts of events.</summary>
/// <remarks>
/// The events are split by time into three stages, or by user if they have no order. The counts of the oldest stage give each item's score
/// terms, and their weights are fitted to predict the next stage (<see cref="WeightFit"/>). The counts of both are then scored on the newest
/// stage, and the served model counts all three. An update keeps the weights, and adds the new events to its start version's counts. Both are
/// deterministic, so there are no checkpoints.
/// </remarks>
internal sealed class RecommenderTrainer(
    AttemptContext context,
    TrainingPlan plan,
    IDatasetReader reader
) : ITrainingAttempt, ITaskTrainer
{
    private const int Steps = 4;
    private const int FitQueries = 3_000;
    private const int TestQueries = 10_000;

    /// <summary>Updates run every few minutes, so they are scored on fewer queries.</summary>
    private const int TestQueriesOfUpdate = 2_000;

    private const int GoldenQueries = 8;
    private const double MinRepeatRate = 0.01;

    /// <summary>The weights and the half-life are fitted again when the dataset has grown by this factor.</summary>
    private const int MaxGrowth = 2;

    private readonly TrainingClock _clock = new(context.Time, 0);
    private readonly HeadPlan _head = plan.Model.Heads[0];
    private readonly RecommendationPlan _plan = (RecommendationPlan)plan.Model.Heads[0].Task!;
    private readonly DatasetManifest _dataset = context.Job.Dataset;
    private readonly List<string> _notes = [];
    private Result? _result;
    private int _step;

    public TrainingProgress Progress =>
        new()
        {
            Step = _step,
            TotalSteps = Steps,
            Epoch = 1,
            Epochs = 1,
        };

    public double Seconds => _clock.Seconds;

    public IReadOnlyList<string> Notes => _notes;

    public IReadOnlyList<TrainingWarning> Warnings => [];

    public ModelPlan Model => _result?.Model ?? plan.Model;

    private Result Trained =>
        _result ?? throw new InvalidOperationException("The recommender has not been trained.");

    public static ITrainingAttempt Create(
        AttemptContext context,
        TrainingPlan plan,
        CheckedTables tables
    ) => new RecommenderTrainer(context, plan, tables.Loader.Reader);

    public bool Run()
    {
        _result = TryUpdate() ?? Train();
        return true;
    }

    public IReadOnlyList<Evaluation> Evaluate()
    {
        var evaluations = Trained.Scores.Evaluations;
        var points = evaluations.Select(evaluation => new MetricPoint
        {
            Step = _step,
            Epoch = 1,
            Series = evaluation.Split,
            ElapsedSeconds = Seconds,
            Values = evaluation.Metrics,
        });
        context.Observer.OnProgress(Progress, [.. points]);
        return evaluations;
    }

    public void Write(ModelFiles files)
    {
        ReleaseTables();
        RecommenderFiles.Write(files, Model, Trained.Served, Trained.Scores.GoldenHistories);
        var (arrays, metadata) = Trained.Scores.Predictions.ToArrays([]);
        new SafetensorsFile(arrays, metadata).Write(files.JudgedPath);
    }

    public void Dispose() { }

    private Result Train()
    {
        var events = new InteractionReader(context, reader, _head, Beat).ReadAll();
        var timeline = new Timeline(events);
        RequirePastTimes(events, timeline);
        timeline.Split();
        var repeats = _plan.Repeats ?? timeline.RepeatRate >= MinRepeatRate;

        // The previous release cannot load a model that has this setting.
        bool? hasRejections =
            _plan.Interest is { } interest
            && context.Job.DefaultsRevision is DefaultsRevisions.Current
                ? OtherEvents.AreRejections(events, interest, _dataset)
                : null;
        events.HasRejections = _plan.Interest is not null && (hasRejections ?? !repeats);
        var counter = new ItemCounter(events, timeline.HalfLife, Beat);
        Advance();

        var fit = new RecommenderFit
        {
            Weights = FitWeights(events, counter, timeline),
            Repeats = repeats,
            HasRejections = hasRejections,
            HalfLife = timeline.HalfLife,
            Now = timeline.Now,
            Rows = _dataset.Rows,
            FittedRows = _dataset.Rows,
            ErasedAt = _dataset.ErasedAt,
        };
        Advance();

        var scores = JudgeTraining(events, counter, timeline, fit);
        Advance();
        var result = Serve(counter.Count(Stage.Test, timeline.Now), fit, scores);

        _notes.Add(
            scores.Evaluations.Count == 0
                ? "The events are too few to hold any out, so the model has no scores."
            : timeline.HalfLife > 0
                ? $"The run ignores the dataset's splits, and tests on the newest tenth of the events, from {Format(timeline.TestFrom)} on. The served model has learned those too."
            : "The events have no order in time, so the run holds out a tenth of the users, and predicts a part of each one's items from the others. The served model has learned them too. If the rows have a timestamp, name its column under 'time'."
        );
        if (_plan.Repeats is null)
            _notes.Add(
                $"{100 * timeline.RepeatRate:0.#}% of the events are repeats, so lists {(fit.Repeats ? "allow repeats" : "leave out the user's own items")}. To change that, set 'repeats'."
            );
        if (_plan.Interest is not null)
            _notes.Add(
                events.HasRejections
                    ? "An event without interest rejects its item: lists leave it out until the user shows interest again."
                    : "Events without interest often come before or after interest in the same item, so they do not hide it."
            );
        DescribeRows(events, timeline);
        return result;
    }

    // Without a topic, the view has only past events, so every user would get the popular items.
    private void RequirePastTimes(Interactions events, Timeline timeline)
    {
        if (
            _plan is { Time: { } column, History: not null }
            && timeline.Median * events.MicrosecondsPerUnit is { } median
            && median > DatasetDates.Of(context.Time.GetUtcNow().UtcDateTime.AddDays(1))
            && context.Job.GetConfig().Outputs[0].Topic is null
        )
            throw new InvalidInputException(
                $"time: expected past events, but half of '{column}' is at {DatasetDates.Format((long)median)} or later, so no user would have a history. Use a column of dates or Unix times, or remove 'time' if the events have no order."
            );
    }

    // This and the next are methods of their own, so that their counts are garbage before the next are made.
    private double[] FitWeights(Interactions events, ItemCounter counter, Timeline timeline)
    {
        var weights = new WeightFit(
            counter.Count(Stage.Training, Math.Min(timeline.ValidationFrom, timeline.Now))
        );
        Query.Sample(events, Stage.Validation, FitQueries, needsHistory: true).ForEach(weights.Add);
        return weights.Solve(Beat);
    }

    private HeldOutScores JudgeTraining(
        Interactions events,
        ItemCounter counter,
        Timeline timeline,
        RecommenderFit fit
    )
    {
        var isOrdered = timeline.HalfLife > 0;
        var judged = new Recommender(
            counter.Count(Stage.Validation, Math.Min(timeline.TestFrom, timeline.Now)),
            fit.Weights
        );
        var baseline = isOrdered
            ? RankByRecentEvents(events, judged.Terms.Counts)
            : judged.Anonymous;
        return Judge(
            judged,
            baseline,
            fit,
            Query.Sample(events, Stage.Test, TestQueries, needsHistory: !isOrdered)
        );
    }

    /// <summary>Returns null if the run must count all events.</summary>
    private Result? TryUpdate()
    {
        if (plan.Continuation is not { Since: { } since, Start: var start })
            return null;

        var earlier = ((RecommendationPlan)start.Plan.Heads[0].Task!).Fit!;
        var added = start.NewRowsOf(_dataset);
        var obstacle =
            earlier.ErasedAt != _dataset.ErasedAt || earlier.Rows + added != _dataset.Rows
                ? "earlier rows were removed or rewritten"
            : _plan.Interest is not null
            && earlier.HasRejections is null
            && context.Job.DefaultsRevision is DefaultsRevisions.Current
                ? "the earlier version has not measured what the events without interest mean"
            : earlier.HalfLife == 0 ? "the earlier events have no order in time"
            : _dataset.Rows > MaxGrowth * earlier.FittedRows
                ? "the dataset has doubled since the weights were fitted"
            : null;
        if (obstacle is not null)
            return Recount(obstacle);

        var counts = RecommenderFiles.Read((WarmStartInput)context.Job.Start!, earlier.Now);
        var earlierItems = counts.Items.Length;
        ReleaseTables();
        var events = new InteractionReader(context, reader, _head, Beat).ReadSince(
            since,
            counts.Items
        );
        var timeline = new Timeline(events);
        if (!timeline.TrySplitUpdate(earlier.HalfLife, earlier.Now))
            return Recount("the new events are much later than the earlier ones");

        var fit = earlier with
        {
            Repeats = _plan.Repeats ?? earlier.Repeats,
            Now = timeline.Now,
            Rows = _dataset.Rows,
        };
        events.HasRejections = _plan.Interest is not null && (fit.HasRejections ?? !fit.Repeats);
        var counter = new ItemCounter(events, fit.HalfLife, Beat);
        counts = counts.Reindex(events.Items);
        Advance();
        counts = counter.Add(counts, Stage.Training, Math.Min(timeline.TestFrom, fit.Now));
        Advance();
        var scores = JudgeUpdate(events, counts, fit);
        Advance();
        var result = Serve(counter.Add(counts, Stage.Test, fit.Now), fit, scores);

        var newItems = result.Served.Terms.Counts.Items.Length - earlierItems;
        _notes.Add(
            $"The update counted {Plurals.Count(added, "new row")}, with {Plurals.Count(newItems, "new item")}. The scores describe the counts without the newer half of them."
        );
        DescribeRows(events, timeline);
        return result;
    }

    private HeldOutScores JudgeUpdate(Interactions events, ItemCounts counts, RecommenderFit fit)
    {
        var judged = new Recommender(counts, fit.Weights);
        return Judge(
            judged,
            judged.Anonymous,
            fit,
            Query.Sample(events, Stage.Test, TestQueriesOfUpdate, needsHistory: false)
        );
    }

    private Result? Recount(string reason)
    {
        _notes.Add($"The update counts all events and fits the weights again, because {reason}.");
        return null;
    }

    private HeldOutScores Judge(
        Recommender judged,
        ItemRanking baseline,
        RecommenderFit fit,
        List<Query> queries
    )
    {
        var scores = new RecommenderScores(_head, judged, baseline, fit.Repeats);
        foreach (var query in queries)
        {
            context.Observer.Stop.ThrowIfCancellationRequested();
            scores.Add(query);
        }
        return new(
            scores.ToEvaluations(),
            scores.ToPredictions(),
            [
                .. queries
                    .Take(GoldenQueries)
                    .Select(query =>
                        query
                            .ReadHistory()
                            .Events.Select(each => (query.Events.Items[each.Item], each.Time))
                            .ToArray()
                    ),
            ]
        );
    }

    private Result Serve(ItemCounts counts, RecommenderFit fit, HeldOutScores scores)
    {
        var served = new Recommender(counts.WithoutUnknownItems(), fit.Weights);
        var model = plan.Model with { Heads = [_head with { Task = _plan with { Fit = fit } }] };
        Advance();
        return new(model, served, scores);
    }

    private static ItemRanking RankByRecentEvents(Interactions events, ItemCounts counts)
    {
        var recent = new float[counts.Items.Length];
        foreach (var each in events.All)
            recent[each.Item] += each is { IsInterest: true, Stage: Stage.Validation } ? 1 : 0;
        return new(counts, item => recent[item]);
    }

    private void DescribeRows(Interactions events, Timeline timeline)
    {
        if (events.IncompleteRows > 0)
            _notes.Add(
                $"{Plurals.Count(events.IncompleteRows, "row")} without a user, an item or a time {(events.IncompleteRows == 1 ? "was" : "were")} left out."
            );
        if (timeline.Outlier is { } outlier)
            _notes.Add(
                $"The time {Format(outlier)} lies far after the others. For popularity, later events count as if they were at {Format(timeline.Now)}. Check the column '{_plan.Time}'."
            );
    }

    private string Format(double time) =>
        _dataset.Schema.First(column => column.Name == _plan.Time).Kind is ColumnKind.Date
            ? DatasetDates.Format((long)time)
            : $"{time:0.###}";

    private void Advance()
    {
        ReleaseTables();
        _step++;
        context.Observer.OnProgress(Progress, []);
    }

    private void ReleaseTables() => FreedMemory.Release(_dataset.Rows * Interaction.Bytes);

    private void Beat()
    {
        context.Observer.Stop.ThrowIfCancellationRequested();
        context.Observer.OnActivity();
    }

    /// <summary>What the fit without the test events predicted for them.</summary>
    /// <param name="GoldenHistories">The histories of a few queries, on which the export is verified.</param>
    private sealed record HeldOutScores(
        IReadOnlyList<Evaluation> Evaluations,
        JudgedPredictions Predictions,
        List<(string Item, double Time)[]> GoldenHistories
    );

    private sealed record Result(ModelPlan Model, Recommender Served, HeldOutScores Scores);
}
