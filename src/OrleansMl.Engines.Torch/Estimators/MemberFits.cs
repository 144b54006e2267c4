using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>Fits a training's members on its folds and on all rows. On a small table, each of the slot's cores fits a model of its own.</summary>
internal sealed class MemberFits : IDisposable
{
    private const int MaxThreads = 8;

    /// <summary>The part of the memory limit that each thread needs, for a fit's copy of the rows, its bins or its matrices.</summary>
    private const long BytesPerThread = 512L << 20;

    private readonly IReadOnlyList<MemberPlan> _members;
    private readonly IReadOnlyList<SplitTable> _rows;
    private readonly ModelFitter _trainer;
    private readonly ModelFitter _queuedTrainer;
    private readonly FitQueue _queue;
    private readonly bool[] _isThreadSafe;
    private readonly int[] _order;
    private readonly int _recorded;

    /// <summary>Prepares the fits.</summary>
    /// <param name="job">The training.</param>
    /// <param name="rowsOf">Returns all rows that a member trains on.</param>
    /// <param name="trainer">Fits a model on the training thread.</param>
    /// <param name="observer">The training's observer.</param>
    public MemberFits(
        TrainingJob job,
        IReadOnlyList<MemberPlan> members,
        Func<int, SplitTable> rowsOf,
        ModelFitter trainer,
        ITrainingObserver observer
    )
    {
        _members = members;
        _trainer = trainer;
        _rows = [.. members.Select((_, member) => rowsOf(member))];

        // LightGBM has one thread count per process. It is 1 for all small tables, so their fits cannot disturb each other.
        var cores = Math.Min(
            job.Cores,
            (job.MemoryLimitBytes ?? long.MaxValue) / members.Max(BytesOf)
        );
        // An imported graph may fill the memory on its own, and decoded images have a single reader.
        var threads =
            _rows.All(ModelFitter.IsSmall)
            && members.All(member => !member.Plan.Model.IsMemoryIntensive())
                ? (int)Math.Clamp(cores, 1, MaxThreads)
                : 1;
        _queue = new FitQueue(observer, threads);
        _queuedTrainer = trainer.ForAnyThread(_queue.Observer);

        // The diagnostics describe the last network, whose final fit therefore stays on the training thread.
        _recorded = members
            .ToList()
            .FindLastIndex(member => member.Plan.Family.Traits.TakesGradientSteps);
        var isTorchSerial =
            job.Device.StartsWith("cpu", StringComparison.Ordinal)
            && job.Threads == 1
            && members.All(member => member.Plan.Trainer.Threads <= 1);
        _isThreadSafe =
        [
            .. members.Select(member =>
                threads > 1 && (isTorchSerial || !member.Plan.NeedsTorch())
            ),
        ];

        // The training thread does its own fits first, while other threads begin the rest.
        _order = [.. Enumerable.Range(0, members.Count).OrderBy(member => _isThreadSafe[member])];
    }

    /// <summary>Adds the fits of a fold, and returns the function that waits for each member's result.</summary>
    public Func<IReadOnlyList<FoldResult>> AddFold(FoldPlan folds, int fold, TableCache cache)
    {
        var fits = Add(
            (member, trainer) =>
            {
                var training = _rows[member].Take(folds.Training(fold));
                var heldOut = _rows[member].Take(folds.HeldOut(fold));
                using var model = trainer.Fit(
                    _members[member].Plan,
                    training,
                    heldOut,
                    cache.Within($"fold {fold}")
                );
                var predictions = model.Predict(heldOut, 0, heldOut.Rows);
                IReadOnlyList<int> rounds = model is FittedTrees trees ? trees.Rounds : [];
                return new FoldResult(
                    model.Length,
                    rounds,
                    training.Rows,
                    predictions,
                    model.Notes
                );
            },
            ownMember: -1
        );
        return () => [.. fits.OrderBy(fit => fit.Member).Select(fit => fit.Result)];
    }

    /// <summary>Adds the fits on all rows. Enumerating the result waits for one model after the other, which the caller then owns.</summary>
    public IEnumerable<(int Member, IFittedModel Model)> AddFinals(
        Func<int, TrainingPlan> planOf,
        Func<int, SplitTable> validationOf
    ) =>
        Add(
            (member, trainer) => trainer.Fit(planOf(member), _rows[member], validationOf(member)),
            _recorded
        );

    /// <inheritdoc/>
    public void Dispose() => _queue.Dispose();

    /// <summary>Returns the memory that one fit may need.</summary>
    private static long BytesOf(MemberPlan member) =>
        BytesPerThread + EstimatorRegistry.Of(member.Plan).GetFixedBytes(member.Plan.Model);

    /// <summary>Adds a fit for each member. The training thread fits its own member at once, while other threads work on the queue.</summary>
    private IEnumerable<(int Member, T Result)> Add<T>(Func<int, ModelFitter, T> fit, int ownMember)
        where T : class
    {
        var results = new Func<T>[_members.Count];
        foreach (var member in _order.OrderBy(member => member == ownMember))
        {
            var trainer = _isThreadSafe[member] && member != ownMember ? _queuedTrainer : _trainer;
            results[member] =
                _isThreadSafe[member] && member == ownMember
                    ? _queue.RunNow(() => fit(member, trainer))
                    : _queue.Add(() => fit(member, trainer), _isThreadSafe[member]);
        }
        return _order.Select(member => (member, results[member]()));
    }

    /// <summary>One member's result on one fold.</summary>
    /// <param name="Length">See <see cref="IFittedModel.Length"/>.</param>
    /// <param name="Rounds">The boosting rounds of each output; empty for other models.</param>
    /// <param name="TrainingRows">The number of rows that it trained on.</param>
    /// <param name="Predictions">Its predictions for the held-out rows.</param>
    /// <param name="Notes">See <see cref="IFittedModel.Notes"/>.</param>
    internal sealed record FoldResult(
        double Length,
        IReadOnlyList<int> Rounds,
        int TrainingRows,
        IReadOnlyList<HeadPrediction> Predictions,
        IReadOnlyList<string> Notes
    );
}
