using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Federated;

/// <summary>Distinguishes the protocol's errors from those of an app's backend or a proxy, which use the same statuses.</summary>
internal static class DeviceErrors
{
    public const string Unauthorized = "unauthorized";

    public static bool IsForgotten(Exception error) =>
        error is OrleansMlException { Reason: DeviceRejectedException.ForgottenReason };

    /// <summary>Whether the cluster has rejected the request, so that repeating it is useless.</summary>
    public static bool IsFinal(OrleansMlException error) =>
        error.Reason is not UpdateRefusals.Checksum
        && !DeviceSession.IsTemporary(error)
        && error.Code
            is OrleansMlErrorCodes.InvalidInput
                or OrleansMlErrorCodes.NotFound
                or OrleansMlErrorCodes.Conflict
                or UpdateRefusals.NotSelected
                or UpdateRefusals.RoundClosed
                or UpdateRefusals.PlanOutdated
                or "invalid_request"
                or "body_too_large"
                or "update_rejected";
}
