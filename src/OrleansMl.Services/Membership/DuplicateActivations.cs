using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>
/// Deactivates an activation whose state another one has claimed, before it responds from that state. Orleans' directory can
/// activate a grain twice while silos join or leave, so claims are checked only after a membership change. Thread-safe.
/// </summary>
internal sealed partial class DuplicateActivations(
    IClusterMembershipService membership,
    ClusterLinks links,
    TimeProvider time,
    ILogger<DuplicateActivations> logger
)
{
    /// <summary>For this long after a change, each call checks the claims. Afterwards, only an activation's first call does.</summary>
    private static readonly TimeSpan Unsettled = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(3);

    private volatile Change? _change;

    /// <summary>Checks whether a duplicate of this very grain rejected a call, which then did not run.</summary>
    public static bool IsRejectionBy(GrainId grain, UnavailableException error) =>
        error.Message == RejectionOf(grain);

    /// <summary>Records that an activation is about to read a state.</summary>
    public StateClaim Track(IGrainContext grain, string stateName, StateClaim claim)
    {
        if (grain.GetComponent<ActivationClaims>() is not { } claims)
        {
            claims = new ActivationClaims { VerifiedAt = time.GetTimestamp() };
            grain.SetComponent(claims);
        }

        return claims.States.TryAdd(stateName, claim) ? claim : claims.States[stateName];
    }

    /// <summary>Returns once the activation may respond to a call that has just arrived.</summary>
    /// <exception cref="UnavailableException">The activation is a duplicate.</exception>
    public Task VerifyAsync(IGrainContext grain)
    {
        if (grain.GetComponent<ActivationClaims>() is not { } claims)
            return Task.CompletedTask;

        // Grains that need no database keep responding while it is down.
        if (claims.VerifiedAt >= GetSettlingTime() || links.Status.LacksDatabase)
            return Task.CompletedTask;

        // A check that began before the call arrived could miss a write that was acknowledged since.
        if (!claims.IsCheckQueued)
            claims.Check = CheckAfterAsync(claims.Check, grain, claims);
        return claims.Check;
    }

    // The previous release recognizes the rejection by this text.
    private static string RejectionOf(GrainId grain) =>
        $"Another activation has taken over {grain}. Retry the request.";

    private long GetSettlingTime()
    {
        var version = membership.CurrentSnapshot.Version;
        if (_change is { } change && change.Version >= version)
            return change.SettlesAt;

        var duration = (long)(Unsettled.TotalSeconds * time.TimestampFrequency);
        var started = new Change(version, time.GetTimestamp() + duration);
        _change = started;
        return started.SettlesAt;
    }

    private async Task CheckAfterAsync(Task previous, IGrainContext grain, ActivationClaims claims)
    {
        claims.IsCheckQueued = true;
        try
        {
            await previous;
        }
        finally
        {
            claims.IsCheckQueued = false;
        }

        var began = time.GetTimestamp();
        switch (await IsAnyLostAsync(grain, claims))
        {
            case true:
                throw Deactivate(grain);
            case false:
                claims.VerifiedAt = began;
                break;
        }
    }

    /// <returns>Null if the database did not respond.</returns>
    private async Task<bool?> IsAnyLostAsync(IGrainContext grain, ActivationClaims claims)
    {
        using var timeout = new CancellationTokenSource(CheckTimeout, time);
        try
        {
            foreach (var claim in claims.States.Values.ToList())
            {
                if (await claim.IsLostAsync(timeout.Token).WaitAsync(timeout.Token))
                    return true;
            }

            return false;
        }
        catch (Exception error)
        {
            LogUnchecked(grain.GrainId, error.Message);
            return null;
        }
    }

    private UnavailableException Deactivate(IGrainContext grain)
    {
        LogDuplicate(grain.GrainId);
        var error = new UnavailableException(RejectionOf(grain.GrainId)) { IsOutage = true };
        // Pending calls may receive the deactivation reason as their error, so make it retryable.
        grain.Deactivate(
            new DeactivationReason(DeactivationReasonCode.ApplicationError, error, error.Message),
            CancellationToken.None
        );
        return error;
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Another activation has claimed the state of {Grain}; deactivating this one."
    )]
    private partial void LogDuplicate(GrainId grain);

    [LoggerMessage(LogLevel.Debug, "The claims of {Grain} could not be checked: {Error}")]
    private partial void LogUnchecked(GrainId grain, string error);

    private sealed record Change(MembershipVersion Version, long SettlesAt);
}
