using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Training.Diagnostics;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Training.Recording;
using OrleansMl.Engines.Torch.Training.Steps;

namespace OrleansMl.Engines.Torch.Diagnostics;

/// <summary>Runs the diagnostics of one attempt, and reports the findings whenever they change.</summary>
internal sealed class RunDiagnosis
{
    private readonly TrainingJob _job;
    private readonly TrainingPlan _plan;
    private readonly ITrainingObserver _observer;
    private readonly List<TrainingFinding> _inputFindings = [];
    private (TrainingPlan Plan, SplitTable Rows)? _training;
    private NetworkRecorder? _recorder;
    private string? _sanity;
    private string _reported = "";
    private bool _isCheckingSanity;

    private RunDiagnosis(TrainingJob job, TrainingPlan plan, ITrainingObserver observer)
    {
        _job = job;
        _plan = plan;
        _observer = observer;
    }

    /// <summary>Starts the diagnostics; null for a training that has none.</summary>
    public static RunDiagnosis? Start(
        TrainingJob job,
        TrainingPlan plan,
        ITrainingObserver observer
    ) =>
        plan is { Diagnoses: true, Online: null }
        && job is { Diagnoses: true, IsTrial: false, Part.Follows: false }
            ? new RunDiagnosis(job, plan, observer)
            : null;

    /// <summary>Checks a model's rows before it is trained, and runs the sanity check if it was requested.</summary>
    /// <param name="model">The plan of the model, or of a member of the ensemble.</param>
    /// <param name="trainer">Fits the model to a few rows.</param>
    /// <exception cref="InvalidInputException">The sanity check failed.</exception>
    public void Inspect(TrainingPlan model, TrainingTables tables, ModelFitter trainer)
    {
        _training ??= (model, tables.Train);
        _inputFindings.AddRange([
            .. InputChecks
                .Run(model, tables.Train)
                .ExceptBy(_inputFindings.Select(finding => finding.Code), finding => finding.Code),
        ]);
        if (_job.ChecksSanity)
            CheckSanity(new SanityCheck(model, tables.Train, trainer));
        ReportIfChanged();
    }

    /// <summary>Starts to record a network. With folds or members, the last network that is trained is the one that is reported.</summary>
    public NetworkRecorder Record(StepContext context) =>
        _recorder = new NetworkRecorder(context, _ => ReportIfChanged());

    /// <summary>Reports the final findings and the history.</summary>
    /// <param name="evaluations">The model's scores; empty if the training failed or was stopped.</param>
    public void Complete(
        IReadOnlyList<Evaluation> evaluations,
        IReadOnlyList<TrainingWarning> warnings
    )
    {
        if (_training is not var (model, rows))
            return;

        var history = _recorder?.History ?? new TrainingHistory();
        var faults = FindNetworkFaults();
        List<TrainingFinding> findings = [.. _inputFindings, .. faults];
        findings.AddRange(
            new FitChecks(_plan, history, output =>
                ProbeSampler.Sample(model.Model, rows, output)
            ).Run(evaluations, faults.Count > 0)
        );

        // These are symptoms of a biased split or a shift, and their advice would not help.
        if (
            warnings.Any(warning =>
                warning.Code
                    is TrainingWarningCodes.BiasedSplit
                        or TrainingWarningCodes.DistributionShift
            )
        )
            findings.RemoveAll(finding =>
                finding.Code
                    is TrainingFindingCodes.Overfitting
                        or TrainingFindingCodes.MemorizedNoise
            );

        var path = Path.Combine(_job.ScratchDirectory, "history.json");
        using (var file = File.Create(path))
            JsonSerializer.Serialize(
                file,
                history with
                {
                    Graph = ModelGraph.Of(_plan),
                },
                HistoryJsonContext.Default.TrainingHistory
            );
        _observer.OnDiagnostics(
            new(
                new TrainingDiagnostics
                {
                    Findings = findings,
                    Layers = LayerSummary.Of(history),
                    Sanity = _sanity,
                },
                path
            )
        );
    }

    /// <summary>If the check fails, its network stays recorded, so that the findings can name the cause.</summary>
    private void CheckSanity(SanityCheck check)
    {
        _sanity = null;
        _isCheckingSanity = true;
        var (passed, summary) = check.Run();
        if (!passed)
            throw new InvalidInputException(summary);

        _sanity = summary;
        _recorder = null;
        _isCheckingSanity = false;
    }

    private IReadOnlyList<TrainingFinding> FindNetworkFaults() =>
        _recorder is null
            ? []
            : NetworkChecks.Run(_recorder.History, _recorder.Context.Plan.Trainer);

    /// <summary>Each report is a write to the run's state, so changed figures alone wait for the end.</summary>
    private void ReportIfChanged()
    {
        List<TrainingFinding> findings = [.. _inputFindings, .. FindNetworkFaults()];
        var summary = _sanity + string.Join(',', findings.Select(finding => finding.Code));
        if (summary == _reported || _isCheckingSanity)
            return;

        _reported = summary;
        _observer.OnDiagnostics(
            new(
                new TrainingDiagnostics
                {
                    Findings = findings,
                    Layers = [],
                    Sanity = _sanity,
                }
            )
        );
    }
}
