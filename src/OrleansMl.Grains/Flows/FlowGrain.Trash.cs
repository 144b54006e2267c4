namespace OrleansMl.Grains.Flows;

internal sealed partial class FlowGrain
{
    public override async Task TrashAsync(
        int? version,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (Exists)
            await causes.ForgetAsync(Name, Plan.Document.Triggers, cancellationToken);

        await base.TrashAsync(version, force, by, cancellationToken);
    }

    public override async Task RestoreAsync(
        int? version,
        string by,
        CancellationToken cancellationToken
    )
    {
        // Subscribing comes first, because it fails if a topic is gone.
        if ((State.Trashed ?? State).Document is { } document)
        {
            var plan = ParsePlan(document);
            await causes.RequireNoCycleAsync(Name, plan, cancellationToken);
            await causes.WatchAsync(Name, plan.Document.Triggers, cancellationToken);
        }

        await base.RestoreAsync(version, by, cancellationToken);
    }

    public override async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        if (State.Trashed is { CodeOwner: not null })
            await References.ReleaseAsync(CodeHolder, cancellationToken);

        await base.PurgeAsync(version, cancellationToken);
    }
}
