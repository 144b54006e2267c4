using System.Diagnostics.CodeAnalysis;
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
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Client;

/// <summary>The interface of <see cref="OrleansMlClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IOrleansMlClient
{
    /// <inheritdoc cref="OrleansMlClient.Datasets"/>
    IDatasetsClient Datasets { get; }

    /// <inheritdoc cref="OrleansMlClient.Features"/>
    IFeaturesClient Features { get; }

    /// <inheritdoc cref="OrleansMlClient.Labelings"/>
    ILabelingsClient Labelings { get; }

    /// <inheritdoc cref="OrleansMlClient.ManualLabels"/>
    IManualLabelsClient ManualLabels { get; }

    /// <inheritdoc cref="OrleansMlClient.Runs"/>
    IRunsClient Runs { get; }

    /// <inheritdoc cref="OrleansMlClient.Experiments"/>
    IExperimentsClient Experiments { get; }

    /// <inheritdoc cref="OrleansMlClient.Models"/>
    IModelsClient Models { get; }

    /// <inheritdoc cref="OrleansMlClient.Bundles"/>
    IBundlesClient Bundles { get; }

    /// <inheritdoc cref="OrleansMlClient.Pipelines"/>
    IPipelinesClient Pipelines { get; }

    /// <inheritdoc cref="OrleansMlClient.Topics"/>
    ITopicsClient Topics { get; }

    /// <inheritdoc cref="OrleansMlClient.Repository"/>
    IRepositoryClient Repository { get; }

    /// <inheritdoc cref="OrleansMlClient.Keys"/>
    IKeysClient Keys { get; }

    /// <inheritdoc cref="OrleansMlClient.Projects"/>
    IProjectsClient Projects { get; }

    /// <inheritdoc cref="OrleansMlClient.Tokens"/>
    ITokensClient Tokens { get; }

    /// <inheritdoc cref="OrleansMlClient.Storage"/>
    IStorageClient Storage { get; }

    /// <inheritdoc cref="OrleansMlClient.Jobs"/>
    IJobsClient Jobs { get; }

    /// <inheritdoc cref="OrleansMlClient.Flows"/>
    IFlowsClient Flows { get; }

    /// <inheritdoc cref="OrleansMlClient.Deletion"/>
    IDeletionClient Deletion { get; }

    /// <inheritdoc cref="OrleansMlClient.Schedules"/>
    ISchedulesClient Schedules { get; }

    /// <inheritdoc cref="OrleansMlClient.Reports"/>
    IReportsClient Reports { get; }

    /// <inheritdoc cref="OrleansMlClient.Work"/>
    IWorkClient Work { get; }

    /// <summary>The client that erases the data of people.</summary>
    IErasuresClient Erasures { get; }

    /// <inheritdoc cref="OrleansMlClient.Code"/>
    ICodeClient Code { get; }

    /// <inheritdoc cref="OrleansMlClient.Federated"/>
    IFederatedClient Federated { get; }

    /// <inheritdoc cref="OrleansMlClient.Inference"/>
    IInferenceClient Inference { get; }

    /// <inheritdoc cref="OrleansMlClient.Model(string, string?)"/>
    IModelClient Model(string name, string? reference = null);

    /// <inheritdoc cref="OrleansMlClient.Model{TIn, TOut}(string, string?)"/>
    [RequiresDynamicCode("Generates code at run time to access the properties of TIn and TOut.")]
    [RequiresUnreferencedCode("Reads the properties of TIn and TOut by reflection.")]
    TypedModel<TIn, TOut> Model<TIn, TOut>(string name, string? reference = null);

    /// <inheritdoc cref="OrleansMlClient.StatusAsync"/>
    Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="OrleansMlClient.HistoryAsync"/>
    Task<IReadOnlyList<MetricHistory>> HistoryAsync(
        HistoryScope scope,
        string? name = null,
        HistoryRange range = HistoryRange.Hour,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="OrleansMlClient.LineageAsync"/>
    Task<LineageSnapshot> LineageAsync(
        string kind,
        string name,
        bool from = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="OrleansMlClient.FinishUpgradeAsync"/>
    Task<ClusterStatus> FinishUpgradeAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="OrleansMlClient.WaitUntilReadyAsync"/>
    Task WaitUntilReadyAsync(CancellationToken cancellationToken = default);
}
