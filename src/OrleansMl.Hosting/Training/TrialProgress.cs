using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Services.Search;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>Stores the progress, fold scores and checkpoints that a trial's worker reports.</summary>
internal sealed class TrialProgress(
    WorkContext<TrialDocument, TrialResult> work,
    long rows,
    TimeProvider time,
    CancellationToken stop
)
{
    public const string FoldSeries = "cross_validation";

    /// <summary>How often a running trial stores the scores of its finished folds. Shorter trials report only their result.</summary>
    private static readonly TimeSpan ScoreReportPeriod = TimeSpan.FromSeconds(1);

    private readonly List<IReadOnlyDictionary<string, double>> _folds = [];

    // A resumed worker does not report its earlier folds again.
    private readonly bool _isResumed =
        (work.Checkpoint?.Checkpoint ?? work.Document.Checkpoint) is not null;

    private long _startedAt;
    private long _reportedAt;

    public ArtifactId? Checkpoint { get; private set; }

    /// <summary>The time since the job started.</summary>
    public double Seconds => time.GetElapsedTime(_startedAt).TotalSeconds;

    public static async Task<ArtifactId> MoveToStoreAsync(
        WorkContext<TrialDocument, TrialResult> work,
        string name,
        string path
    )
    {
        ArtifactId id;
        await using (var file = File.OpenRead(path))
            id = await work.StoreAsync(name, file);
        File.Delete(path);
        return id;
    }

    public void Start()
    {
        _reportedAt = time.GetTimestamp();
        _startedAt = _reportedAt;
    }

    public async Task HandleAsync(WorkerMessage message)
    {
        if (stop.IsCancellationRequested)
            return;

        switch (message)
        {
            case WorkerProgress { Progress.PreparedRows: { } prepared, Points: [] }:
                await work.ReportAsync(prepared, rows, ProgressText.PreparedRows);
                break;
            case WorkerProgress { Points: var points }
                when time.GetElapsedTime(_startedAt) < ScoreReportPeriod:
                AddFolds(points);
                break;
            case WorkerProgress { Progress: { } progress, Points: var points }:
                await work.ReportAsync(
                    progress.Step,
                    progress.TotalSteps,
                    "steps",
                    AddFolds(points) ? PartialResult() : null
                );
                break;
            case WorkerCheckpoint written:
                Checkpoint = await MoveToStoreAsync(work, "checkpoint", written.Path);
                await work.ReportAsync(written.Step, null, "steps", PartialResult());
                break;
        }
    }

    /// <summary>Returns whether there are new scores that are due to be stored.</summary>
    private bool AddFolds(IReadOnlyList<MetricPoint> points)
    {
        var before = _folds.Count;
        if (!_isResumed)
            _folds.AddRange(points.Where(p => p.Series == FoldSeries).Select(p => p.Values));
        if (_folds.Count == before || time.GetElapsedTime(_reportedAt) < ScoreReportPeriod)
            return false;

        _reportedAt = time.GetTimestamp();
        return true;
    }

    private TrialResult PartialResult() =>
        new()
        {
            Checkpoint = Checkpoint,
            FoldScores = _folds,
            Seconds = Seconds,
        };
}
