using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Client.Models;

public sealed partial class ModelsClient
{
    /// <summary>Gets the state of a model's continuous training.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<RetrainingStatus> GetRetrainingAsync(
        string model,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("retraining").GetAsync<RetrainingStatus>(cancellationToken);

    /// <summary>Gets a period's cycles and held rows, and its loss and cost against the rule, the first version and a constant. <c>until</c> is excluded, and defaults to now.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<RetrainingReport> GetRetrainingReportAsync(
        string model,
        DateTimeOffset since,
        DateTimeOffset? until = null,
        CancellationToken cancellationToken = default
    ) =>
        Path(model)
            .Add("retraining", "report")
            .With("since", since.ToString("O"))
            .With("until", until?.ToString("O"))
            .GetAsync<RetrainingReport>(cancellationToken);

    /// <summary>Turns continuous training on, or changes its settings. The model then learns from its reported outcomes.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<RetrainingStatus> StartRetrainingAsync(
        string model,
        RetrainingPolicy? policy = null,
        CancellationToken cancellationToken = default
    ) =>
        Path(model)
            .Add("retraining")
            .PutAsync<RetrainingStatus>(
                GatewayContent.Json(policy ?? new RetrainingPolicy()),
                cancellationToken
            );

    /// <summary>Registers a version that stands for an application's rule, as <c>AddModel</c> does. Repeating the call changes nothing.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<ModelVersionSnapshot> RegisterRuleAsync(
        string model,
        RuleRegistration rule,
        CancellationToken cancellationToken = default
    ) =>
        Path(model)
            .Add("retraining", "rule")
            .PutAsync<ModelVersionSnapshot>(GatewayContent.Json(rule), cancellationToken);

    /// <summary>Turns continuous training off. The rows and versions stay.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<RetrainingStatus> StopRetrainingAsync(
        string model,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("retraining").DeleteAsync<RetrainingStatus>(cancellationToken);

    /// <summary>Starts a cycle of continuous training on all acknowledged outcomes. <see cref="RetrainingStatus.Run"/> is its task.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="accept">Whether the rows that are held back show a real change, so that the cycle learns them.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<RetrainingStatus> RetrainAsync(
        string model,
        bool accept = false,
        CancellationToken cancellationToken = default
    ) =>
        Path(model)
            .Add("retraining", "runs")
            .PostAsync<RetrainingStatus>(
                GatewayContent.Json(
                    new RetrainingRequest { CommandId = NewCommandId(), Accept = accept }
                ),
                cancellationToken
            );

    /// <summary>Explains a stored prediction with the version and the inputs that it had. It needs the role backend.</summary>
    /// <exception cref="OrleansMlException">The prediction is not stored, or the cluster rejected the call or did not respond.</exception>
    public Task<PredictionExplanation> ExplainPredictionAsync(
        string model,
        StoredPredictionQuery query,
        CancellationToken cancellationToken = default
    ) =>
        Path(model)
            .Add("predictions", "explain")
            .PostAsync<PredictionExplanation>(GatewayContent.Json(query), cancellationToken);
}
