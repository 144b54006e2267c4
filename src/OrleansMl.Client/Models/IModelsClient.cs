using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Client.Models;

/// <summary>The interface of <see cref="ModelsClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IModelsClient
{
    /// <inheritdoc cref="ModelsClient.ListAsync"/>
    IAsyncEnumerable<ModelSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.VersionsAsync"/>
    IAsyncEnumerable<ModelVersionSummary> VersionsAsync(
        string model,
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.GetAsync"/>
    Task<ModelSnapshot> GetAsync(string model, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ModelsClient.GetVersionAsync"/>
    Task<ModelVersionSnapshot> GetVersionAsync(
        string model,
        string reference = "latest",
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.GetTrainabilityAsync"/>
    Task<Trainability> GetTrainabilityAsync(
        string model,
        string reference = "latest",
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.GetHistoryAsync"/>
    Task<ModelHistory> GetHistoryAsync(
        string model,
        int limit = 30,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.MoveAliasAsync(string, string, AliasMoveRequest, CancellationToken)"/>
    Task<ModelSnapshot> MoveAliasAsync(
        string model,
        string alias,
        AliasMoveRequest request,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.MoveAliasAsync(string, string, int, int?, string?, bool, CancellationToken)"/>
    Task<ModelSnapshot> MoveAliasAsync(
        string model,
        string alias,
        int version,
        int? expected = null,
        string? reason = null,
        bool force = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.RemoveAliasAsync"/>
    Task<ModelSnapshot> RemoveAliasAsync(
        string model,
        string alias,
        int? expected = null,
        string? reason = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.SetReviewAsync"/>
    Task<ModelSnapshot> SetReviewAsync(
        string model,
        ReviewRules rules,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.ProposeAsync"/>
    Task<ModelSnapshot> ProposeAsync(
        string model,
        string reference,
        string? reason = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.ApproveAsync(string, string, ProposalRequest, CancellationToken)"/>
    Task<ModelSnapshot> ApproveAsync(
        string model,
        string reference,
        ProposalRequest request,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.ApproveAsync(string, string, string?, bool, CancellationToken)"/>
    Task<ModelSnapshot> ApproveAsync(
        string model,
        string reference,
        string? reason = null,
        bool keepsAlias = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.DeclineAsync"/>
    Task<ModelSnapshot> DeclineAsync(
        string model,
        string reference,
        string? reason = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.ImportAsync"/>
    Task<ModelVersionSnapshot> ImportAsync(
        string model,
        string path,
        ModelImportOptions? options = null,
        IProgress<long>? sent = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.DownloadAsync"/>
    Task<long> DownloadAsync(
        string model,
        string reference,
        ModelFile file,
        string path,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.DownloadAdapterAsync"/>
    Task<long> DownloadAdapterAsync(
        string model,
        string reference,
        string folder,
        ModelVersionId? baseVersion = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.GetServingAsync"/>
    Task<ServingPolicySnapshot> GetServingAsync(
        string model,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.SetServingAsync"/>
    Task<ServingPolicySnapshot> SetServingAsync(
        string model,
        ServingPolicy policy,
        long? expected = null,
        bool force = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.GetTrafficAsync"/>
    Task<TrafficSnapshot> GetTrafficAsync(
        string model,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.CompareTrafficAsync"/>
    Task<VersionComparison> CompareTrafficAsync(
        string model,
        int? baseline = null,
        int? candidate = null,
        double confidence = 0.95,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.CompareTrafficExperimentAsync"/>
    Task<VersionComparison> CompareTrafficExperimentAsync(
        string model,
        long experiment,
        int? baseline = null,
        int? candidate = null,
        double confidence = 0.95,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.MoveCanaryAsync(string, CanaryActionRequest, CancellationToken)"/>
    Task<TrafficSnapshot> MoveCanaryAsync(
        string model,
        CanaryActionRequest request,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.MoveCanaryAsync(string, CanaryAction, string?, CancellationToken)"/>
    Task<TrafficSnapshot> MoveCanaryAsync(
        string model,
        CanaryAction action,
        string? reason = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.SendFeedbackAsync"/>
    Task<FeedbackResult> SendFeedbackAsync(
        string model,
        IReadOnlyList<OutcomeReport> outcomes,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.GetWatchAsync"/>
    Task<WatchSnapshot> GetWatchAsync(string model, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ModelsClient.GetAlertsAsync"/>
    Task<IReadOnlyList<AlertSnapshot>> GetAlertsAsync(
        string model,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.GetEffectsAsync"/>
    Task<ChangePreview> GetEffectsAsync(
        string model,
        string reference,
        string? alias = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.CheckAliasRemovalAsync"/>
    Task<ChangePreview> CheckAliasRemovalAsync(
        string model,
        string alias,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.ListPublicationsAsync"/>
    Task<IReadOnlyList<DevicePublication>> ListPublicationsAsync(
        string model,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.PublishToDevicesAsync"/>
    Task<DevicePublication> PublishToDevicesAsync(
        string model,
        string alias,
        PublicationRequest? request = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.UnpublishFromDevicesAsync"/>
    Task<DevicePublication> UnpublishFromDevicesAsync(
        string model,
        string alias,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.ExportForDevicesAsync"/>
    Task<long> ExportForDevicesAsync(
        string model,
        string alias,
        string path,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.GetRetrainingAsync"/>
    Task<RetrainingStatus> GetRetrainingAsync(
        string model,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.GetRetrainingReportAsync"/>
    Task<RetrainingReport> GetRetrainingReportAsync(
        string model,
        DateTimeOffset since,
        DateTimeOffset? until = null,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException($"{GetType().Name} has no reports.");

    /// <inheritdoc cref="ModelsClient.StartRetrainingAsync"/>
    Task<RetrainingStatus> StartRetrainingAsync(
        string model,
        RetrainingPolicy? policy = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.RegisterRuleAsync"/>
    Task<ModelVersionSnapshot> RegisterRuleAsync(
        string model,
        RuleRegistration rule,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException($"{GetType().Name} does not register rules.");

    /// <inheritdoc cref="ModelsClient.StopRetrainingAsync"/>
    Task<RetrainingStatus> StopRetrainingAsync(
        string model,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.RetrainAsync"/>
    Task<RetrainingStatus> RetrainAsync(
        string model,
        bool accept = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelsClient.ExplainPredictionAsync"/>
    Task<PredictionExplanation> ExplainPredictionAsync(
        string model,
        StoredPredictionQuery query,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException($"{GetType().Name} does not explain stored predictions.");
}
