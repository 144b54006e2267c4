using Orleans.Concurrency;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Retraining;

/// <summary>Turns a model's continuous training on and off, and reports its state. The grain's key is the model's name.</summary>
[Alias("oml.IModelRetrainingGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelRetrainingGrain : IGrainWithStringKey
{
    /// <summary>Returns the state, also if continuous training is off.</summary>
    /// <exception cref="NotFoundException">No such model.</exception>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [Alias("Get")]
    Task<RetrainingStatus> GetAsync(CancellationToken cancellationToken);

    /// <summary>Returns what the model was worth in a period, also if continuous training has been turned off since.</summary>
    /// <param name="since">The period's beginning.</param>
    /// <param name="until">Its end, which is excluded; null for now.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidInputException">The period is reversed, or the model is a recommender.</exception>
    /// <exception cref="ConflictException">Continuous training was never on.</exception>
    /// <exception cref="NotFoundException">No such model.</exception>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [AlwaysInterleave]
    [ResponseTimeout("00:05:00")]
    [Alias("GetReport")]
    Task<RetrainingReport> GetReportAsync(
        DateTimeOffset since,
        DateTimeOffset? until,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Turns continuous training on, or changes its settings, and then starts a cycle. An existing flow is kept. Repeating the call
    /// with the same settings has no effect.
    /// </summary>
    /// <exception cref="InvalidInputException">A setting is invalid, or the model is no classifier or regression that was trained here.</exception>
    /// <exception cref="NotFoundException">No such model.</exception>
    /// <exception cref="ConflictException">Another flow or dataset has a name that is needed.</exception>
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.retraining.start")]
    [Alias("Start")]
    Task<RetrainingStatus> StartAsync(
        RetrainingPolicy policy,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Registers a version that stands for an application's rule, and makes it the champion. The model need not exist. If its last rule was
    /// registered in the same way, that version is returned, and nothing changes.
    /// </summary>
    /// <exception cref="InvalidInputException">The configuration or a column is invalid.</exception>
    /// <exception cref="NotFoundException">A feature view does not exist.</exception>
    /// <exception cref="ConflictException">An upgrade of the cluster has not been finished.</exception>
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.retraining.rule")]
    [Alias("RegisterRule")]
    Task<Models.ModelVersionSnapshot> RegisterRuleAsync(
        RuleRegistration rule,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Turns continuous training off, and pauses its flow. The rows and versions stay.</summary>
    /// <exception cref="NotFoundException">No such model.</exception>
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.retraining.stop")]
    [Alias("Stop")]
    Task<RetrainingStatus> StopAsync(string by, CancellationToken cancellationToken);

    /// <summary>Starts a cycle on all acknowledged outcomes. <see cref="RetrainingStatus.Run"/> is its task, which may wait for an earlier cycle.</summary>
    /// <exception cref="ConflictException">Continuous training is off.</exception>
    /// <exception cref="NotFoundException">No such model.</exception>
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.retraining.run")]
    [Alias("Run")]
    Task<RetrainingStatus> RunAsync(RetrainingRequest request, CancellationToken cancellationToken);
}
