using OrleansMl.Bridges.Events;
using OrleansMl.Console;
using OrleansMl.Core.Code;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.History;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Data;
using OrleansMl.Engines.Onnx.Serving;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Modules;
using OrleansMl.Gateway.Security;
using OrleansMl.Grains.Datasets;
using OrleansMl.Grains.Models;
using OrleansMl.Grains.Scaling;
using OrleansMl.Grains.Schedules;
using OrleansMl.Grains.Training;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Events;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Reports;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Caching;
using OrleansMl.Services.Work.Shards;
using OrleansMl.Storage;

namespace OrleansMl.Hosting.Operations;

/// <summary>All configuration sections bound to options. Drives binding, unknown-section errors and docs/reference/configuration.md.</summary>
internal sealed class ConfigurationSections(SiloModules modules)
{
    /// <summary>The section of <see cref="StorageOptions"/>.</summary>
    public const string Storage = "Storage";

    /// <summary>The section of <see cref="DataOptions"/>.</summary>
    public const string Data = "Data";

    /// <summary>The section of <see cref="OnnxEngineOptions"/>.</summary>
    public const string Onnx = "Onnx";

    /// <summary>The section of the framework's own log levels.</summary>
    public const string Logging = "Logging";

    /// <summary>Sections that <see cref="SiloConfiguration"/> holds, with their options' defaults.</summary>
    public static IReadOnlyList<(string Section, Func<object> Create)> Held { get; } =
    [
        (SiloOptions.Section, () => new SiloOptions()),
        (WorkerOptions.Section, () => new WorkerOptions()),
        (MembershipOptions.Section, () => new MembershipOptions()),
        (TelemetryOptions.Section, () => new TelemetryOptions()),
        (Storage, () => new StorageOptions()),
        (GatewayOptions.Section, () => new GatewayOptions()),
        (HttpOptions.Section, () => new HttpOptions()),
        (SecurityOptions.Section, () => new SecurityOptions()),
        (AuditOptions.Section, () => new AuditOptions()),
        (CodeOptions.Section, () => new CodeOptions()),
    ];

    private static IReadOnlyList<(string Section, Func<object> Create)> OfKernel { get; } =
    [
        (Data, () => new DataOptions()),
        (Onnx, () => new OnnxEngineOptions()),
        (DatasetOptions.Section, () => new DatasetOptions()),
        (ModelOptions.Section, () => new ModelOptions()),
        (ReportOptions.Section, () => new ReportOptions()),
        (DeletionOptions.Section, () => new DeletionOptions()),
        (TrainingRunOptions.Section, () => new TrainingRunOptions()),
        (TrainingPoolOptions.Section, () => new TrainingPoolOptions()),
        (PredictorOptions.Section, () => new PredictorOptions()),
        (RebalancingOptions.Section, () => new RebalancingOptions()),
        (WatchOptions.Section, () => new WatchOptions()),
        (HistoryOptions.Section, () => new HistoryOptions()),
        (ShardOptions.Section, () => new ShardOptions()),
        (ExplanationOptions.Section, () => new ExplanationOptions()),
        (KafkaOptions.Section, () => new KafkaOptions()),
        (NatsOptions.Section, () => new NatsOptions()),
        (EventConsumerOptions.Section, () => new EventConsumerOptions()),
        (RoutingOptions.Section, () => new RoutingOptions()),
        (ScoringOptions.Section, () => new ScoringOptions()),
        (ScheduleOptions.Section, () => new ScheduleOptions()),
        (FlowOptions.Section, () => new FlowOptions()),
        (SourceOptions.Section, () => new SourceOptions()),
        (TrafficOptions.Section, () => new TrafficOptions()),
        (ResponseCacheOptions.Section, () => new ResponseCacheOptions()),
        (KeyRingOptions.Section, () => new KeyRingOptions()),
        (ConsoleOptions.Section, () => new ConsoleOptions()),
        (LimitOptions.Section, () => new LimitOptions()),
        (ClusterTokenOptions.Section, () => new ClusterTokenOptions()),
    ];

    /// <summary>Sections that the owning projects read and check for themselves, with their options' defaults.</summary>
    public IReadOnlyList<(string Section, Func<object> Create)> Others { get; } =
    [.. modules.MergeSections(OfKernel)];

    /// <summary>Returns the valid child names of a section, or of the root if the parent is empty.</summary>
    public IReadOnlyCollection<string> Below(string parent)
    {
        var prefix = parent.Length == 0 ? "" : parent + ':';
        return
        [
            .. Held.Concat(Others)
                .Select(section => section.Section)
                .Append(Logging)
                .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
                .Select(name => name[prefix.Length..].Split(':')[0])
                .Distinct(),
        ];
    }

    /// <summary>Sections that hold nothing but sections.</summary>
    public IReadOnlyCollection<string> Parents =>
        [
            .. Held.Concat(Others)
                .Select(section => section.Section)
                .Where(name => name.Contains(':', StringComparison.Ordinal))
                .Select(name => name.Split(':')[0])
                .Distinct(),
        ];
}
