using Microsoft.AspNetCore.Http;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Security;

/// <summary>Details that an endpoint adds to its call's audit record.</summary>
internal sealed class AuditTrail
{
    public string Detail { get; private set; } = "";

    public string? Subject { get; private set; }

    /// <summary>A failure that the HTTP status does not show, as with gRPC; otherwise null.</summary>
    public ErrorResult? Failure { get; private set; }

    /// <summary>Marks the call as failed.</summary>
    public static void Fail(HttpContext context, ErrorResult failure)
    {
        if (context.Features.Get<AuditTrail>() is { } trail)
            trail.Failure = failure;
    }

    /// <summary>Adds a description of the change, which must not contain secrets. Does nothing if the call is not audited.</summary>
    public static void AddDetail(HttpContext context, string detail, string? subject = null)
    {
        if (context.Features.Get<AuditTrail>() is not { } trail)
            return;
        trail.Detail = trail.Detail.Length == 0 ? detail : $"{trail.Detail}; {detail}";
        trail.Subject = subject ?? trail.Subject;
    }
}
