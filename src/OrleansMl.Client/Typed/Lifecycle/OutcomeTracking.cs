namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>Adds the sections to a serving policy with which predictions get IDs and are stored.</summary>
internal static class OutcomeTracking
{
    private const int MaxPolicyAttempts = 3;

    public static async Task TrackOutcomesAsync(
        this IClusterCalls cluster,
        string model,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await AddTrackingAsync(cluster, model, cancellationToken);
                return;
            }
            catch (OrleansMlException error)
                when (error.Code == OrleansMlErrorCodes.Conflict && attempt < MaxPolicyAttempts)
            {
                // Another silo changed the policy first.
            }
        }
    }

    // A trainer's key may not change serving policies, which must not cost it the model.
    public static async Task<bool> TryTrackOutcomesAsync(
        this IClusterCalls cluster,
        string model,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await cluster.TrackOutcomesAsync(model, cancellationToken);
            return true;
        }
        catch (OrleansMlException error) when (error.Status is System.Net.HttpStatusCode.Forbidden)
        {
            return false;
        }
    }

    private static async Task AddTrackingAsync(
        IClusterCalls cluster,
        string model,
        CancellationToken cancellationToken
    )
    {
        var current = await cluster.GetPolicyAsync(model, cancellationToken);
        var policy = current.Policy;
        if (policy is { Traffic: not null, Watch.Quality: not null })
            return;

        var watch = (policy.Watch ?? new()) with { Quality = policy.Watch?.Quality ?? new() };
        await cluster.SetPolicyAsync(
            model,
            policy with
            {
                Traffic = policy.Traffic ?? new(),
                Watch = watch,
            },
            current.Revision,
            cancellationToken
        );
    }
}
