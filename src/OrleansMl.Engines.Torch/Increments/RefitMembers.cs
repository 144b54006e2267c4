using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Increments.Rows;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>The rows and models of a run with a refit: a single model, or the members of an ensemble.</summary>
internal sealed class RefitMembers
{
    /// <summary>A split by time holds out a fifth of the history, which an update must not have to read.</summary>
    private const int MaxNewlyTrainableRows = 100_000;

    private readonly TrainingPlan _plan;
    private readonly List<SplitTable> _tables;

    /// <param name="heartbeat">Called between batches and passes; may throw to stop.</param>
    public RefitMembers(
        TrainingJob job,
        TrainingPlan plan,
        TableLoader loader,
        ModelFitter trainer,
        Action heartbeat
    )
    {
        _plan = plan;
        Plans = plan.GetModels();
        var reader = new BlockReader(loader.Reader, job, plan.Continuation?.Since, heartbeat);
        var selector = new RowSelector(reader, job, plan);
        Rows = plan.Update is null
            ? selector.ForRetraining()
            : selector.ForUpdate(
                FindNewlyTrainable(),
                Plans.Max(member =>
                    (EstimatorRegistry.Of(member.Plan) as IIncrementalEstimator)?.RecentPeriods
                    ?? LinearUpdate.RecentPeriods
                )
            );

        var carried = plan.Update is null ? null : new CarriedArrays((WarmStartInput)job.Start!);
        var open = plan.LearnsOpenRows ? new OpenRowReader(loader.Reader, job, heartbeat) : null;
        if (open is not null)
            Rows = OpenRowSelector.Append(Rows, open.Scan(plan.Model));
        if (carried?.FindOpenUntil() is { } until)
            Rows = OpenRowSelector.MarkPreviewed(Rows, until, reader, job);

        var positions = Rows.Positions;
        var loaded = Plans.Select(member => Load(member.Plan.Model, positions)).ToList();
        _tables = loaded.ConvertAll(tables => tables.Train);
        RawInputs = loaded[0].RawInputs;
        if (
            plan.Update is not null
            && CopiedRows.Unscore(Rows, _tables[0], Plans[0].Plan.Model) is var (unscored, note)
        )
        {
            Rows = unscored;
            Notes.Add(note);
        }

        Members = [.. Plans.Select((member, i) => Create(member.Plan, _tables[i]))];

        long[] FindNewlyTrainable()
        {
            var rows = NewlyTrainableRows.Find(
                loader.Reader,
                plan.Continuation!.Start,
                job.Dataset,
                job.ShardPaths,
                CancellationToken.None,
                MaxNewlyTrainableRows
            );
            if (rows.Length == MaxNewlyTrainableRows)
                Notes.Add(
                    $"Of the rows that the start version held out, the update learned the newest {MaxNewlyTrainableRows:N0}, and sampled the others like old rows. To learn all of them, train without 'rows: new' and with 'refit: true'."
                );
            return rows;
        }

        TrainingTables Load(ModelPlan model, long[] rows) =>
            loader.LoadRows(
                model,
                job.Dataset,
                rows,
                columns =>
                    rows is [.., var last] && last >= job.Dataset.Rows
                        ? reader.Read(rows, columns).Concat(open!.ReadUnweighted(columns))
                        : reader.Read(rows, columns),
                KeyColumns.Of(plan, job.Dataset)
            );

        (SplitTable, double) LoadOldRows(ModelPlan model, long maxRows)
        {
            var (rows, factor) = selector.FindOldRows(maxRows);
            return (Load(model, rows).Train, factor);
        }

        IRefittedMember Create(TrainingPlan member, SplitTable table)
        {
            if (
                carried is null
                || EstimatorRegistry.Of(member) is not IIncrementalEstimator estimator
            )
                return new RetrainedMember(member, table, Rows, trainer);
            if (Rows.OpenPeriods > 0)
                table = table.Weight([.. Enumerable.Range(0, table.Rows).Select(Rows.WeightOf)]);
            return estimator.OpenUpdate(
                member,
                table,
                new(Rows, carried, trainer, LoadOldRows, Notes, heartbeat)
            );
        }
    }

    public IReadOnlyList<MemberPlan> Plans { get; }

    public IReadOnlyList<IRefittedMember> Members { get; }

    public RefitRows Rows { get; }

    /// <summary>The warnings about rows that a member leaves out.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The inputs of the first rows, as a caller would send them.</summary>
    public IReadOnlyList<InferenceTensor> RawInputs { get; }

    /// <summary>Copies some rows as a member encodes them, with the dataset versions that added them.</summary>
    public SplitTable Take(int[] rows, string split = "train", int member = 0)
    {
        List<RowPart> parts = [];
        foreach (var (index, row) in rows.Index())
        {
            var version = Rows.Rows[row].Version;
            if (parts is [.., var last] && last.Version == version)
                parts[^1] = last with { Rows = last.Rows + 1 };
            else
                parts.Add(new(version, index, 1));
        }
        return _tables[member].Take(rows) with { Split = split, Parts = parts };
    }

    /// <summary>Returns the weighted mean of the members' predictions for some rows.</summary>
    public IReadOnlyList<HeadPrediction> Predict(IEnumerable<IFittedModel> models, int[] rows) =>
        HeadPrediction.Mean(
            _plan.Model.Heads,
            Plans,
            [.. models.Select((model, i) => model.Predict(_tables[i].Take(rows), 0, rows.Length))]
        );

    /// <summary>Returns the training loss of the members' mean prediction on some rows.</summary>
    public double LossOf(IEnumerable<IFittedModel> models, int[] rows)
    {
        var table = _tables[0].Take(rows);
        var predictions = Predict(models, rows);
        return _plan
            .Model.Heads.Select(
                (head, i) =>
                    head.Weight * PredictionScorer.Loss(head, predictions[i], table.Targets[i], 0)
            )
            .Sum();
    }

    /// <summary>Returns the training loss of the best constant prediction for some rows.</summary>
    public double ConstantLossOf(int[] rows)
    {
        var table = _tables[0].Take(rows);
        return _plan
            .Model.Heads.Index()
            .Sum(head => head.Item.Weight * LossOf(head.Item, head.Index));

        double LossOf(HeadPlan head, int index)
        {
            var scores = new TreeTarget(head, table.Targets[index], rows.Length).Begin;
            return table.Loss(_plan.Model, index, [.. rows.SelectMany(_ => scores)]);
        }
    }
}
