using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Gradients;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Jobs;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Services.Reports;

namespace OrleansMl.Engines.Torch.Tests.Reports;

/// <summary>Prepares full reports without a cluster. ONNX Runtime scores the rows, and the engine runs the worker's analyses from their files.</summary>
internal sealed class ReportBench(MemoryDataset data, string label) : IDisposable
{
    private readonly List<IInferenceSession> _sessions = [];

    public TrainingBench Training { get; } = new();

    public ReportDocument Options { get; init; } =
        new()
        {
            Model = "m",
            Full = true,
            IgSteps = 24,
            AttackSteps = 3,
            AttackQueries = 4,
            AttackEpsilon = 0.3,
        };

    /// <summary>The options of the engine that runs the analyses.</summary>
    public TorchTrainingOptions? Engine { get; set; }

    /// <summary>Writes some sections as one.</summary>
    public static ReportSection Write(ReportContext context, params IReportSection[] sections)
    {
        var writer = new SectionWriter("all");
        foreach (var section in sections)
            section.Write(context, writer);
        return writer.Build();
    }

    /// <summary>Returns a column of numbers from one of a section's exported tables.</summary>
    public static double[] Column(ReportSection section, string name, string column)
    {
        var table = section.Data.SingleOrDefault(each => each.Name == name);
        Assert.True(table is not null, string.Join('\n', section.Notes));
        var index = table.Columns.ToList().IndexOf(column);
        return [.. table.Rows.Select(row => row[index].Number ?? double.NaN)];
    }

    public static double Metric(ReportSection section, string name)
    {
        var metric = section.Metrics.SingleOrDefault(each => each.Name == name);
        Assert.True(metric is not null, string.Join('\n', section.Notes));
        return metric.Value;
    }

    /// <summary>Trains a version, and returns its report's context and that of its exported file as an import.</summary>
    public (ReportContext Trained, ReportContext Imported) Train(
        string config,
        StartInput? start = null
    )
    {
        config = $"model: m\ndataset: memory\n{config}";
        using var observer = new RecordingObserver();
        var outcome = Training.Train(data, config, observer, start: start);
        var imported = VersionOf(outcome.Signature!);
        var trained = imported with
        {
            Lineage = new() { Config = config },
            Evaluations = outcome.Evaluations,
        };
        return (
            Context(trained, outcome.OnnxPath, outcome.WeightsPath),
            Context(imported, outcome.OnnxPath, weights: null)
        );
    }

    public ReportContext Import(ImportedGraphInput file) =>
        Context(VersionOf(file.Signature), file.OnnxPath, weights: null);

    public void Dispose()
    {
        _sessions.ForEach(session => session.Dispose());
        Training.Dispose();
    }

    private static ModelVersionSnapshot VersionOf(ModelSignature signature) =>
        new()
        {
            Id = new("m", 1),
            Onnx = ArtifactId.Of("m"u8),
            Lineage = new(),
            Signature = signature,
        };

    private ReportContext Context(ModelVersionSnapshot version, string path, string? weights)
    {
        using var file = File.OpenRead(path);
        var job = new AnalysisJob
        {
            Name = "",
            RequestPath = Training.NewPath(),
            Training = Training.Job(data, version.Lineage.Config ?? ""),
            OnnxPath = path,
            WeightsPath = weights,
            ScratchDirectory = Training.NewPath(),
        };
        var context = new ReportContext
        {
            Version = version,
            Model = new NoModel("There are no rows yet."),
            Options = Options,
            Plan = weights is null ? null : PlanFile.Find(file),
            OpenOnnx = () => File.OpenRead(path),
            Dataset = data.Manifest,
            Worker = new Worker(job, () => new AnalysisRunner(TimeProvider.System, Engine)),
            RetrainingObstacle = "it is not tested here",
        };

        var rows = Load(version);
        _sessions.Add(TrainingBench.Reference.Load(path, version.Signature));
        context = new ReportScoring(
            rows,
            new SectionWriter("report"),
            TimeProvider.System
        ).Complete(context, _sessions[^1], new PackedImages([], File.OpenRead)) with
        {
            PredictionBudget = 20_000,
        };
        return context.Plan is { Graph: null }
            ? context
            : AnalyzedGraphPlanner.Complete(
                context,
                () => File.OpenRead(path),
                rows.Mapping,
                rows.Reader
            );
    }

    private ReportData Load(ModelVersionSnapshot version)
    {
        var manifest = data.Manifest;
        var target = ReportTarget.Of(version, manifest, label);
        var reader = new OutputReader(version, target);
        var source = new RowSource("memory", manifest.Schema)
        {
            AllowsOrder = true,
            Target = label,
        };
        var mapping = DatasetInputs.Of(version.Signature, source, (_, column) => column);

        List<DatasetColumn> schema = [.. SessionModel.FeaturesOf(mapping), target.Truth];
        var batch = data.ReadShard("0", schema, [.. schema.Select(column => column.Name)]).Single();
        var rows = new ReportRows
        {
            Schema = schema,
            Columns = [.. batch.Columns],
            Targets =
            [
                .. Enumerable
                    .Range(0, batch.Rows)
                    .Select(row => reader.ReadGroundTruth(batch.Columns[^1], row)),
            ],
            RowNumbers = [.. Enumerable.Range(0, batch.Rows).Select(row => (long)row)],
        };
        return new ReportData(
            target,
            new RowSelection("test", IsHeldOut: true, MembershipObstacle: null),
            mapping,
            reader,
            rows.Take([.. batch.RowsOf("test")]),
            rows.Take([.. batch.RowsOf("train")])
        );
    }

    private sealed class Worker(AnalysisJob job, Func<AnalysisRunner> runner) : IReportWorker
    {
        public TResult Run<TRequest, TResult>(string analysis, TRequest request)
        {
            File.WriteAllText(
                job.RequestPath,
                JsonSerializer.Serialize(request, ContractsJson.Options)
            );

            using var observer = new RecordingObserver();
            var outcome = runner().Run(job with { Name = analysis }, observer);
            return JsonSerializer.Deserialize<TResult>(
                File.ReadAllText(outcome.ResultPath),
                ContractsJson.Options
            )!;
        }
    }
}
