using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using OrleansMl.Client.Code;
using OrleansMl.Client.Datasets;
using OrleansMl.Client.Deletion;
using OrleansMl.Client.Erasure;
using OrleansMl.Client.Experiments;
using OrleansMl.Client.Features;
using OrleansMl.Client.Federated;
using OrleansMl.Client.Flows;
using OrleansMl.Client.Labeling;
using OrleansMl.Client.Maintenance;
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
/// A typed client for a cluster's gateways. Create one client and share it, because the client is thread-safe and pools its connections. If
/// an endpoint does not respond, the client retries the call at the next endpoint. Each command carries an idempotency key, so a retry
/// never executes the command twice.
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
    /// <exception cref="InvalidInputException">The address is not an http or https URL.</exception>
    public OrleansMlClient(string endpoint)
        : this(
            new OrleansMlClientOptions
            {
                Endpoints = [new Uri(endpoint, UriKind.RelativeOrAbsolute)],
            }
        ) { }

    /// <summary>Creates a client.</summary>
    /// <exception cref="InvalidInputException">An option is out of range. The error message names the option.</exception>
    [OverloadResolutionPriority(1)]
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
        Bundles = new BundlesClient(_transport);
        Reports = new ReportsClient(_transport);
        Keys = new KeysClient(_transport);
        Projects = new ProjectsClient(_transport);
        Tokens = new TokensClient(_transport);
        Storage = new StorageClient(_transport);
        Pipelines = new PipelinesClient(_transport);
        Repository = new RepositoryClient(_transport);
        Jobs = new JobsClient(_transport);
        Schedules = new SchedulesClient(_transport);
        Flows = new FlowsClient(_transport);
        Deletion = new DeletionClient(_transport);
        Work = new WorkClient(_transport);
        Erasures = new ErasuresClient(_transport);
        Code = new CodeClient(_transport);
        Topics = new TopicsClient(_transport);
        Federated = new FederatedClient(_transport);
    }

    /// <summary>The client that imports, lists, gets, previews and deletes datasets.</summary>
    public DatasetsClient Datasets { get; }

    /// <summary>The client that saves, finds, reads and deletes feature views.</summary>
    public FeaturesClient Features { get; }

    /// <summary>The client that saves, analyzes, applies and deletes labelings (sets of labeling functions).</summary>
    public LabelingsClient Labelings { get; }

    /// <summary>The client for manual labeling, which covers active learning, annotator agreement, review, import and export.</summary>
    public ManualLabelsClient ManualLabels { get; }

    /// <summary>The client that submits, watches, cancels, resumes and compares training runs.</summary>
    public RunsClient Runs { get; }

    /// <summary>The client that lists experiments and compares their runs.</summary>
    public ExperimentsClient Experiments { get; }

    /// <summary>The client for the model registry. Use it to manage versions and aliases, and to import or download models.</summary>
    public ModelsClient Models { get; }

    /// <summary>The client that moves models between projects and clusters.</summary>
    public BundlesClient Bundles { get; }

    /// <summary>The client that saves, validates, lists and gets pipelines of several models.</summary>
    public PipelinesClient Pipelines { get; }

    /// <summary>The client for event topics and their consumer groups and subscriptions.</summary>
    public TopicsClient Topics { get; }

    /// <summary>The client that loads and unloads model versions and reads their serving statistics.</summary>
    public RepositoryClient Repository { get; }

    /// <summary>The client that manages API keys and reads the audit log.</summary>
    public KeysClient Keys { get; }

    /// <summary>The client that manages projects, their quotas and the resources that they share.</summary>
    public ProjectsClient Projects { get; }

    /// <summary>The client that issues access tokens, which authenticate an Orleans client's grain calls.</summary>
    public TokensClient Tokens { get; }

    /// <summary>The client that reports storage usage, collects garbage and compacts the database.</summary>
    public StorageClient Storage { get; }

    /// <summary>The client for long-running inference jobs, which score whole datasets or process slow requests in the background.</summary>
    public JobsClient Jobs { get; }

    /// <summary>The client for flows, which are workflows triggered by schedules, new data, alerts and other flows.</summary>
    public FlowsClient Flows { get; }

    /// <summary>Deletion, the trash, retention policies and pins.</summary>
    public DeletionClient Deletion { get; }

    /// <summary>The client for schedules, which run batch scoring at the times that a cron expression specifies.</summary>
    public SchedulesClient Schedules { get; }

    /// <summary>The client that computes, reads and compares model reports.</summary>
    public ReportsClient Reports { get; }

    /// <summary>The client that manages background tasks, such as dataset imports and custom tasks registered on the silos.</summary>
    public WorkClient Work { get; }

    /// <summary>The client that erases the data of people.</summary>
    public ErasuresClient Erasures { get; }

    /// <summary>The client that runs your own scripts and notebooks on the cluster, as tasks.</summary>
    public CodeClient Code { get; }

    /// <summary>The client for federated jobs, which train a model on devices.</summary>
    public FederatedClient Federated { get; }

    /// <summary>The client that runs models on tensors.</summary>
    public IInferenceClient Inference => _inference;

    internal GatewayTransport Transport => _transport;

    /// <summary>Returns a client that requests predictions from one model.</summary>
    /// <param name="name">The model's name.</param>
    /// <param name="reference">
    /// The version, given as a version number, an alias or <c>latest</c>. By default, the model's traffic policy chooses the version.
    /// A model without a traffic policy uses the alias <c>champion</c>. If that alias is not set either, the newest version is used.
    /// </param>
    public ModelClient Model(string name, string? reference = null) =>
        new(_transport, _inference, Models, name, reference);

    /// <summary>
    /// Returns a typed client for a model: each property of <typeparamref name="TIn"/> is an input, and each property of
    /// <typeparamref name="TOut"/> is an output. Creating the client sends no request to the cluster.
    /// </summary>
    /// <param name="name">The model's name.</param>
    /// <param name="reference">
    /// The version, given as a version number, an alias or <c>latest</c>. If no reference is given, the model's traffic policy chooses the
    /// version.
    /// </param>
    [RequiresDynamicCode("Generates code at run time to access the properties of TIn and TOut.")]
    [RequiresUnreferencedCode("Reads the properties of TIn and TOut by reflection.")]
    public TypedModel<TIn, TOut> Model<TIn, TOut>(string name, string? reference = null) =>
        _inference.Model<TIn, TOut>(name, reference);

    /// <summary>Gets the cluster's status.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken = default) =>
        _transport.At("api/v1/status").GetAsync<ClusterStatus>(cancellationToken);

    /// <summary>Gets metrics over time, such as a model's requests, errors and latency.</summary>
    /// <param name="scope">The kind of resource whose metrics are returned.</param>
    /// <param name="name">
    /// The name of the model, silo or project. Pass null to get every model, silo or project that you can read and that has metrics in the time range.
    /// </param>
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
    /// <param name="kind">The kind of resource: <c>data</c>, <c>feature</c>, <c>model</c>, <c>work</c> or <c>file</c>.</param>
    /// <param name="name">The resource's name, such as <c>fashion@3</c> or <c>fashion@champion</c>, or its ID or SHA-256 hash.</param>
    /// <param name="from">True to return what was derived from the resource (downstream), or false to return the resource's sources (upstream).</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The version does not exist, or the cluster did not respond.</exception>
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

    /// <summary>
    /// Finishes an upgrade once all silos run the new release. After an upgrade is finished, the cluster can no longer be rolled back to
    /// the previous release. Repeating the call has no further effect.
    /// </summary>
    /// <exception cref="OrleansMlException">A silo runs a different release, or the cluster did not respond.</exception>
    public Task<ClusterStatus> FinishUpgradeAsync(CancellationToken cancellationToken = default) =>
        _transport.At("api/v1/upgrade/finish").PostAsync<ClusterStatus>(cancellationToken);

    /// <summary>Waits until a gateway is ready to serve requests, for no longer than <see cref="OrleansMlClientOptions.Timeout"/>.</summary>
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

    IBundlesClient IOrleansMlClient.Bundles => Bundles;

    IPipelinesClient IOrleansMlClient.Pipelines => Pipelines;

    ITopicsClient IOrleansMlClient.Topics => Topics;

    IRepositoryClient IOrleansMlClient.Repository => Repository;

    IKeysClient IOrleansMlClient.Keys => Keys;

    IProjectsClient IOrleansMlClient.Projects => Projects;

    ITokensClient IOrleansMlClient.Tokens => Tokens;

    IStorageClient IOrleansMlClient.Storage => Storage;

    IJobsClient IOrleansMlClient.Jobs => Jobs;

    IFlowsClient IOrleansMlClient.Flows => Flows;

    IDeletionClient IOrleansMlClient.Deletion => Deletion;

    ISchedulesClient IOrleansMlClient.Schedules => Schedules;

    IReportsClient IOrleansMlClient.Reports => Reports;

    IWorkClient IOrleansMlClient.Work => Work;

    IErasuresClient IOrleansMlClient.Erasures => Erasures;

    ICodeClient IOrleansMlClient.Code => Code;

    IFederatedClient IOrleansMlClient.Federated => Federated;

    IModelClient IOrleansMlClient.Model(string name, string? reference) => Model(name, reference);
}
