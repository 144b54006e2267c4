using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Retraining.Reporting;
using OrleansMl.Retraining.Rules;

namespace OrleansMl.Retraining.Control;

/// <summary>Makes the changes of a model's continuous training one at a time. The serving policy, the flow and the database hold its state.</summary>
[GrainType("model-retraining")]
internal sealed class ModelRetrainingGrain(
    RetrainingSwitch changes,
    RuleRegistrar rules,
    RetrainingStatuses statuses,
    RetrainingReports reports
) : Grain, IModelRetrainingGrain
{
    private string Model => this.GetPrimaryKeyString();

    public Task<RetrainingStatus> GetAsync(CancellationToken cancellationToken) =>
        statuses.GetAsync(Model, run: null, cancellationToken);

    public Task<RetrainingReport> GetReportAsync(
        DateTimeOffset since,
        DateTimeOffset? until,
        CancellationToken cancellationToken
    ) => reports.GetAsync(Model, since, until, cancellationToken);

    public async Task<RetrainingStatus> StartAsync(
        RetrainingPolicy policy,
        string by,
        CancellationToken cancellationToken
    )
    {
        var run = await changes.StartAsync(
            Model,
            policy ?? new(),
            ChangeNotes.CallerOr(by),
            cancellationToken
        );
        return await statuses.GetAsync(Model, run, cancellationToken);
    }

    public Task<ModelVersionSnapshot> RegisterRuleAsync(
        RuleRegistration rule,
        string by,
        CancellationToken cancellationToken
    ) => rules.RegisterAsync(Model, rule, ChangeNotes.CallerOr(by), cancellationToken);

    public async Task<RetrainingStatus> StopAsync(string by, CancellationToken cancellationToken)
    {
        await changes.StopAsync(Model, ChangeNotes.CallerOr(by), cancellationToken);
        return await GetAsync(cancellationToken);
    }

    public async Task<RetrainingStatus> RunAsync(
        RetrainingRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request?.CommandId is { } command)
            CommandIds.Check(command);

        // A missing model is reported as such, and not as one whose continuous training is off.
        await GetAsync(cancellationToken);
        return await statuses.GetAsync(
            Model,
            await changes.RunAsync(Model, request ?? new(), cancellationToken),
            cancellationToken
        );
    }
}
