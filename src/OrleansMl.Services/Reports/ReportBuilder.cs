using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Gradients;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Training;

namespace OrleansMl.Services.Reports;

/// <summary>Computes a report. All CPU work runs on dedicated threads (invariant 4).</summary>
internal sealed partial class ReportBuilder(
    IEnumerable<IReportSection> sections,
    ReportDataLoader loader,
    IEnumerable<IVersionScorer> scorers,
    IGrainFactory grains,
    TrainingSlots slots,
    ILocalArtifacts artifacts,
    ITrainingMetricsStore curves,
    TimeProvider time,
    ILogger<ReportBuilder> logger,
    IInferenceEngine? engine = null
)
{
    private const int CurvePoints = 2_000;

    /// <summary>Computes a report.</summary>
    /// <param name="subject">The model and the rows.</param>
    /// <param name="request">The options.</param>
    /// <param name="worker">Runs the analyses of a full report; null for a short one.</param>
    /// <param name="progress">Receives the number of finished sections.</param>
    /// <param name="stop">Cancels the report.</param>
    public async Task<ModelReport> BuildAsync(
        ReportSubject subject,
        ReportDocument request,
        IReportWorker? worker,
        Func<int, Task> progress,
        CancellationToken stop
    )
    {
        var version = subject.Version;
        using var onnx = await artifacts.AcquireAsync(version.Onnx, stop);
        var context = await CreateContextAsync(subject, request, worker, onnx, stop);

        var general = new SectionWriter("report");
        if (subject.Dataset is not { } dataset)
        {
            general.AddFinding(
                FindingSeverity.Warning,
                "not_evaluated",
                $"The model's predictions were not evaluated: {subject.Obstacle}.",
                "0 rows",
                "The model may have problems that this report does not show."
            );
            return await WriteAsync(context, general, subject.Obstacle, progress) with
            {
                Basis = "No rows were evaluated.",
            };
        }

        var runtime = engine
            ?? throw new UnavailableException(
                "This silo has no inference engine, so it cannot compute reports."
            );
        if (TaskRegistry.Of(version.Signature).IsNamed)
        {
            using var scoring = new TaskScoring(
                subject,
                context,
                general,
                loader,
                scorers,
                runtime
            );
            context = context with { Task = await scoring.ScoreAsync(onnx.Path) };
            return await WriteTaskAsync(subject, context, scoring.Selection, general, progress);
        }

        var data = await loader.LoadAsync(subject, request, stop);
        foreach (var note in data.Notes)
            general.AddNote(note);

        await ReviewDataAsync(subject, general, stop);
        using var images = await loader.OpenImagesAsync(
            subject,
            [data.Evaluated, data.Training],
            stop
        );
        using var session = await DedicatedThread.RunAsync(
            () =>
                data.Selection.Judged is { } judged
                    ? runtime.Load(judged, version.Signature)
                    : runtime.Load(onnx.Path, version.Signature),
            stop
        );
        if (data.Selection.Judged is { Model: var model })
            context = context with { OpenOnnx = () => new MemoryStream(model.ToArray()) };
        context = await DedicatedThread.RunAsync(
            () => new ReportScoring(data, general, time).Complete(context, session, images),
            stop
        );
        if (context is { NetworkObstacle: null, Plan: null or { Graph: not null } })
            context = await DedicatedThread.RunAsync(
                () =>
                    AnalyzedGraphPlanner.Complete(
                        context,
                        () => File.OpenRead(onnx.Path),
                        data.Mapping,
                        data.Reader
                    ),
                stop
            );

        return await WriteAsync(context, general, obstacle: null, progress) with
        {
            Dataset = dataset.Id,
            TrainingDataset = subject.Training?.Id,
            Split = data.Selection.Split,
            Rows = context.Evaluated.Count,
            IsHeldOut = context.IsHeldOut,
            Basis = data.Selection.Describe(dataset, context.Evaluated.Count),
        };
    }

    private async Task<ModelReport> WriteTaskAsync(
        ReportSubject subject,
        ReportContext context,
        RowSelection selection,
        SectionWriter general,
        Func<int, Task> progress
    )
    {
        var rows = context.Task!.Rows;
        if (selection.Note is { } note)
            general.AddNote(note);
        RowFindings.AddSelection(general, selection, rows.Count);
        await ReviewDataAsync(subject, general, context.Stop);

        return await WriteAsync(context, general, obstacle: null, progress) with
        {
            Dataset = subject.Dataset!.Id,
            Split = selection.Split,
            Rows = rows.Count,
            IsHeldOut = selection.IsHeldOut,
            Basis = selection.Describe(subject.Dataset, rows.Count),
        };
    }

    private async Task ReviewDataAsync(
        ReportSubject subject,
        SectionWriter general,
        CancellationToken stop
    )
    {
        var dataset = subject.Dataset!;
        if (await BlockedRows.FindWarningAsync(grains, dataset.Id, stop) is { } blocked)
            general.AddFinding(
                FindingSeverity.Warning,
                TrainingWarningCodes.BlockedData,
                blocked,
                $"{dataset.Id}",
                "Run the report on a dataset version that is not blocked (--data)."
            );
    }

    private async Task<ReportContext> CreateContextAsync(
        ReportSubject subject,
        ReportDocument request,
        IReportWorker? worker,
        IArtifactLease onnx,
        CancellationToken stop
    )
    {
        var version = subject.Version;
        var run = version.Lineage.Run is { } id
            ? await grains.GetGrain<ITrainingRunGrain>(id.Value).GetAsync(stop)
            : null;
        var isFromTrainingRun = version is { Lineage.Config: not null, Weights: not null };
        var plan = isFromTrainingRun ? await DedicatedThread.RunAsync(ReadPlan, stop) : null;

        var workerObstacle = worker is null ? "it is part of the full report (--full)" : null;
        var splitter =
            version.Pipeline is null && version.Signature.Inputs.Any(input => input.Preprocessed)
                ? await DedicatedThread.RunAsync(ReadSplitter, stop)
                : InputSplitter.None;
        var networkObstacle = plan switch
        {
            _ when splitter.HasEncoders =>
                "reports compute no gradients for models that take image files or run a text encoder",
            _ when version.Lineage.QuantizedFrom is not null =>
                "a quantized model has no gradients",
            null when isFromTrainingRun =>
                "gradients cannot be computed for ensembles or for models whose file does not describe their network",
            { Family.Traits.HasGradients: false } => "a tree model has no gradients",
            not null when plan.Heads.Any(head => head.VariancePower is not null) =>
                "reports compute no gradients for the poisson and tweedie losses",
            null when worker is not null => await FindImportObstacleAsync(stop),
            _ => workerObstacle,
        };
        return new ReportContext
        {
            Version = version,
            Model = new NoModel("There are no rows to evaluate for this report."),
            Options = request,
            Run = run,
            Curves = run is null
                ? []
                : await curves.ReadAsync(run.Id, series: null, CurvePoints, stop),
            Plan = plan,
            Splitter = splitter,
            OpenOnnx = () => File.OpenRead(onnx.Path),
            Dataset = subject.Dataset,
            MembershipObstacle = subject.Obstacle,
            Worker = worker,
            RetrainingObstacle =
                isFromTrainingRun && splitter.HasEncoders
                    ? "reports do not retrain models that take image files or run a text encoder"
                : isFromTrainingRun ? workerObstacle
                : version.Lineage.QuantizedFrom is not null
                    ? "shadow models are not quantized, so they would not resemble this version"
                : "the model was imported, so its training cannot be repeated",
            NetworkObstacle = networkObstacle,
            Stop = stop,
        };

        InputSplitter ReadSplitter()
        {
            using var file = File.OpenRead(onnx.Path);
            return InputSplitter.Read(file);
        }

        ModelPlan? ReadPlan()
        {
            using var file = File.OpenRead(onnx.Path);
            return PlanFile.Find(file);
        }
    }

    /// <summary>A cluster that only serves imported models has no worker, and its reports must not wait for one.</summary>
    private async Task<string?> FindImportObstacleAsync(CancellationToken stop) =>
        (await slots.GetPoolAsync(stop)).Slots.Count == 0
            ? "no silo in the cluster has a training slot to compute gradients on"
            : null;

    private async Task<ModelReport> WriteAsync(
        ReportContext context,
        SectionWriter general,
        string? obstacle,
        Func<int, Task> progress
    )
    {
        List<SectionWriter> writers = [];
        foreach (var name in ReportSections.Names)
        {
            await progress(writers.Count);
            writers.Add(
                await DedicatedThread.RunAsync(
                    () => WriteSection(name, context, obstacle),
                    context.Stop
                )
            );
        }

        await progress(writers.Count);
        var findings = general
            .Findings.Select(finding => finding with { Section = "" })
            .Concat(writers.SelectMany(writer => writer.Findings));
        return new ModelReport
        {
            Model = context.Version.Id,
            IsFull = context.IsFull,
            Seed = context.Seed,
            CreatedAt = time.GetUtcNow(),
            Findings = [.. findings.OrderByDescending(finding => finding.Severity)],
            Notes = general.Build().Notes,
            Sections = [.. writers.Select(writer => writer.Build())],
        };
    }

    private SectionWriter WriteSection(string name, ReportContext context, string? obstacle)
    {
        var writer = new SectionWriter(name);
        foreach (var section in sections.Where(section => section.Name == name))
        {
            if (section.NeedsRows && obstacle is not null)
            {
                writer.Skip("the analyses that need predictions", obstacle);
                continue;
            }

            try
            {
                if (context.Task is null)
                    section.Write(context, writer);
                else
                    section.WriteTask(context, writer);
            }
            catch (Exception error) when (!context.Stop.IsCancellationRequested)
            {
                LogFailed(error, name, context.Version.Id.ToString());
                writer.Fail(error.Message);
                writer.AddFinding(
                    FindingSeverity.Warning,
                    "section_failed",
                    $"The {name} section failed, so the report may have missed problems.",
                    error.Message,
                    "Request the report again with --again; the silo's log has the details."
                );
            }
        }
        return writer;
    }

    [LoggerMessage(LogLevel.Warning, "The {Section} section of the report on {Version} failed.")]
    private partial void LogFailed(Exception error, string section, string version);
}
