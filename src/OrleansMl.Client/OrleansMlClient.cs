using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using OrleansMl.Client.Code;
using OrleansMl.Client.Datasets;
using OrleansMl.Client.Experiments;
using OrleansMl.Client.Features;
using OrleansMl.Client.Federated;
using OrleansMl.Client.Flows;
using OrleansMl.Client.Labeling;
using OrleansMl.Client.Models;
using OrleansMl.Client.Reports;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Events;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Client.Training;
using OrleansMl.Client.Trust;
using OrleansMl.Client.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Client;

/// <summary>
/// A typed client for a cluster's gateways. Create one instance and share it: it is thread-safe and pools its connections. Calls that
/// get no response are retried, at the next endpoint first. Commands carry IDs, so a retry never executes a command twice.
/// </summary>
/// <example>
/// <code>
/// using var client = new OrleansMlClient("http://127.0.0.1:8080");
/// var answer = await client.Model("fashion").PredictAsync(new ImageBatch(pixels, count: 1));
/// Console.WriteLine(answer.Predictions[0].Label);
/// </code>
/// </example>
public sealed class OrleansMlClient : IOrleansMlClient, IDisposable
{
    private readonly GatewayTransport _transport;
    private readonly InferenceClient _inference;

    /// <summary>Creates a client for one gateway, with default options.</summary>
    /// <exception cref="InvalidInputException">The address is not an http or https one.</exception>
    public OrleansMlClient(string endpoint)
        : this(
            new OrleansMlClientOptions
            {
                Endpoints = [new Uri(endpoint, UriKind.RelativeOrAbsolute)],
            }
        ) { }

    /// <summary>Creates a client.</summary>
    /// <exception cref="InvalidInputException">An option is out of range; the message names it.</exception>
    public OrleansMlClient(OrleansMlClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _transport = new GatewayTransport(options);
        _inference = InferenceClient.OverHttp(options, _transport.Endpoints);
        Datasets = new DatasetsClient(_transport);
        Features = new FeaturesClient(_transport);
        Labelings = new LabelingsClient(_transport);
        ManualLabels = new ManualLabelsClient(_transport);
        Runs = new RunsClient(_transport);
        Experiments = new ExperimentsClient(_transport);
        Models = new ModelsClient(_transport);
        Reports = new ReportsClient(_transport);
        Keys = new KeysClient(_transport);
        Projects = new ProjectsClient(_transport);
        Tokens = new TokensClient(_transport);
        Pipelines = new PipelinesClient(_transport);
        Repository = new RepositoryClient(_transport);
        Jobs = new JobsClient(_transport);
        Schedules = new SchedulesClient(_transport);
        Flows = new FlowsClient(_transport);
        Work = new WorkClient(_transport);
        Code = new CodeClient(_transport);
        Topics = new TopicsClient(_transport);
        Federated = new FederatedClient(_transport);
    }

    /// <summary>Datasets: import, list, show, preview, delete.</summary>
    public DatasetsClient Datasets { get; }

    /// <summary>Feature views: save, find, read, delete.</summary>
    public FeaturesClient Features { get; }

    /// <summary>Labelings: save, analyze, apply, delete.</summary>
    public LabelingsClient Labelings { get; }

    /// <summary>Manual labels: active learning, agreement, review, import, export.</summary>
    public ManualLabelsClient ManualLabels { get; }

    /// <summary>Training runs: submit, watch, cancel, resume, compare.</summary>
    public RunsClient Runs { get; }

    /// <summary>Lists experiments and compares their runs.</summary>
    public ExperimentsClient Experiments { get; }

    /// <summary>The model registry: versions, aliases, import, download.</summary>
    public ModelsClient Models { get; }

    /// <summary>Pipelines of several models: save, check, list, show.</summary>
    public PipelinesClient Pipelines { get; }

    /// <summary>Topics, consumer groups and subscriptions.</summary>
    public TopicsClient Topics { get; }

    /// <summary>Loaded model versions and their statistics.</summary>
    public RepositoryClient Repository { get; }

    /// <summary>API keys and the audit log.</summary>
    public KeysClient Keys { get; }

    /// <summary>Projects, their quotas and shares.</summary>
    public ProjectsClient Projects { get; }

    /// <summary>Tokens with which an Orleans client calls grains.</summary>
    public TokensClient Tokens { get; }

    /// <summary>Long-running inference: batch scoring and requests that take minutes.</summary>
    public JobsClient Jobs { get; }

    /// <summary>Flows: workflows triggered by schedules, new data, alerts and other flows.</summary>
    public FlowsClient Flows { get; }

    /// <summary>Schedules: batch scoring at the times of a cron expression.</summary>
    public SchedulesClient Schedules { get; }

    /// <summary>Model reports: compute, read, compare.</summary>
    public ReportsClient Reports { get; }

    /// <summary>Background tasks of any kind registered on the silos, such as dataset imports and custom kinds.</summary>
    public WorkClient Work { get; }

    /// <summary>Your own scripts and notebooks, run as tasks.</summary>
    public CodeClient Code { get; }

    /// <summary>Federated jobs: training on devices.</summary>
    public FederatedClient Federated { get; }

    /// <summary>Runs models on tensors.</summary>
    public IInferenceClient Inference => _inference;

    internal GatewayTransport Transport => _transport;

    /// <summary>Returns a client for a model's predictions.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="reference">A version number, an alias or <c>latest</c>. Default: the alias <c>champion</c> where it exists, else the newest.</param>
    public ModelClient Model(string name, string? reference = null) =>
        new(_transport, _inference, Models, name, reference);

    /// <summary>
    /// Returns a typed client for a model: each property of <typeparamref name="TIn"/> is an input, and each property of
    /// <typeparamref name="TOut"/> is an output. Sends no request.
    /// </summary>
    /// <param name="name">Its name.</param>
    /// <param name="reference">A version number, an alias or <c>latest</c>; null: the model's traffic policy decides.</param>
    [RequiresDynamicCode("Compiles access to the properties of TIn and TOut.")]
    [RequiresUnreferencedCode("Reads the properties of TIn and TOut by reflection.")]
    public TypedModel<TIn, TOut> Model<TIn, TOut>(string name, string? reference = null) =>
        _inference.Model<TIn, TOut>(name, reference);

    /// <summary>Gets the cluster's status.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken = default) =>
        _transport.At("api/v1/status").GetAsync<ClusterStatus>(cancellationToken);

    /// <summary>Gets metrics over time, such as a model's requests, errors and latency.</summary>
    /// <param name="scope">The kind of subject.</param>
    /// <param name="name">The model, silo or project; null for all that the caller may read and that have values in the range.</param>
    /// <param name="range">How far back the history reaches.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The model or project was not found, or the cluster did not respond.</exception>
    public async Task<IReadOnlyList<MetricHistory>> HistoryAsync(
        HistoryScope scope,
        string? name = null,
        HistoryRange range = HistoryRange.Hour,
        CancellationToken cancellationToken = default
    )
    {
        const int PageSize = 100;
        List<MetricHistory> histories = [];
        while (true)
        {
            var page = await _transport
                .At("api/v1/history")
                .With("scope", JsonNamingPolicy.CamelCase.ConvertName(scope.ToString()))
                .With("name", name)
                .With("range", JsonNamingPolicy.CamelCase.ConvertName(range.ToString()))
                .With("offset", histories.Count)
                .With("limit", PageSize)
                .GetAsync<IReadOnlyList<MetricHistory>>(cancellationToken);
            histories.AddRange(page);
            if (page.Count < PageSize)
                return histories;
        }
    }

    /// <summary>Gets the upstream or downstream lineage of a resource.</summary>
    /// <param name="kind"><c>data</c>, <c>feature</c>, <c>model</c>, <c>work</c> or <c>file</c>.</param>
    /// <param name="name">Its name: <c>fashion@3</c>, <c>fashion@champion</c>, an id, a SHA-256.</param>
    /// <param name="from">Whether to return the resources derived from it (downstream) instead of its sources.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">No such version, or no response.</exception>
    public Task<LineageSnapshot> LineageAsync(
        string kind,
        string name,
        bool from = false,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At("api/v1/lineage")
            .Add(kind, name)
            .With("from", from ? true : null)
            .GetAsync<LineageSnapshot>(cancellationToken);

    /// <summary>Finishes an upgrade once all silos run the new release. A rollback is no longer possible afterwards. Idempotent.</summary>
    /// <exception cref="OrleansMlException">A silo runs another release, or the cluster did not respond.</exception>
    public Task<ClusterStatus> FinishUpgradeAsync(CancellationToken cancellationToken = default) =>
        _transport.At("api/v1/upgrade/finish").PostAsync<ClusterStatus>(cancellationToken);

    /// <summary>Waits until a gateway can serve, at most <see cref="OrleansMlClientOptions.Timeout"/>.</summary>
    /// <exception cref="OrleansMlException">No gateway became ready in time.</exception>
    public async Task WaitUntilReadyAsync(CancellationToken cancellationToken = default)
    {
        using var _ = await _transport.SendAsync(
            new GatewayCall(HttpMethod.Get, "health/ready") { Accept = "*/*" },
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _inference.Dispose();
        _transport.Dispose();
    }

    IDatasetsClient IOrleansMlClient.Datasets => Datasets;

    IFeaturesClient IOrleansMlClient.Features => Features;

    ILabelingsClient IOrleansMlClient.Labelings => Labelings;

    IManualLabelsClient IOrleansMlClient.ManualLabels => ManualLabels;

    IRunsClient IOrleansMlClient.Runs => Runs;

    IExperimentsClient IOrleansMlClient.Experiments => Experiments;

    IModelsClient IOrleansMlClient.Models => Models;

    IPipelinesClient IOrleansMlClient.Pipelines => Pipelines;

    ITopicsClient IOrleansMlClient.Topics => Topics;

    IRepositoryClient IOrleansMlClient.Repository => Repository;

    IKeysClient IOrleansMlClient.Keys => Keys;

    IProjectsClient IOrleansMlClient.Projects => Projects;

    ITokensClient IOrleansMlClient.Tokens => Tokens;

    IJobsClient IOrleansMlClient.Jobs => Jobs;

    IFlowsClient IOrleansMlClient.Flows => Flows;

    ISchedulesClient IOrleansMlClient.Schedules => Schedules;

    IReportsClient IOrleansMlClient.Reports => Reports;

    IWorkClient IOrleansMlClient.Work => Work;

    ICodeClient IOrleansMlClient.Code => Code;

    IFederatedClient IOrleansMlClient.Federated => Federated;

    IModelClient IOrleansMlClient.Model(string name, string? reference) => Model(name, reference);
}
