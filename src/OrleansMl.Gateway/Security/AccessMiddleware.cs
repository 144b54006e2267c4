using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Security;

/// <summary>The single place that authenticates, authorizes and audits requests, according to endpoint metadata.</summary>
internal sealed class AccessMiddleware(
    RequestDelegate next,
    Authenticator authenticator,
    AccessPolicy policy,
    ModelScopeGuard scope,
    AuditRecorder recorder
)
{
    // Routes with these permissions start no task, so they need neither an owner nor initiators.
    private const Permission StartsNothing =
        Permission.Read | Permission.Predict | Permission.Report;

    public Task InvokeAsync(HttpContext context)
    {
        var endpoint = context.RoutedEndpoint();
        var need = endpoint?.Metadata.GetMetadata<AccessRequirement>();
        if (IsOpen(context, endpoint, need))
            return next(context);
        var caller = authenticator.Authenticate(context, out var token);
        return caller is null ? ValidateAsync(context, token) : AuthorizeAsync(context, caller);
    }

    private async Task ValidateAsync(HttpContext context, string? token) =>
        await AuthorizeAsync(
            context,
            token is null
                ? await authenticator.ReadSessionAsync(context)
                : await authenticator.ValidateAsync(token, context.RequestAborted)
        );

    /// <summary>Authorizes and audits a request whose caller is known, and runs it.</summary>
    public Task AuthorizeAsync(HttpContext context, Caller caller)
    {
        context.SetFeature(caller);

        // Routing's own endpoints, which return 405 and 415, have no route and no rule.
        if (context.RoutedEndpoint() is not RouteEndpoint endpoint)
            return next(context);

        var route = RouteRule.Of(endpoint);
        if ((route.Rule.Any & ~StartsNothing) != Permission.None)
        {
            CurrentOwner.Set(Loopback.IsFromOtherOrigin(context) ? null : caller.CodeOwner);
            Initiators.Set(caller.Grant);
        }

        var denial = policy.Denial(caller.Grant, route.Rule, route.NameIn(context));
        return denial is null && !caller.Models.All && route.Rule.Kind is not ResourceKind.Model
            ? AuthorizeLimitedAsync(context, endpoint, caller, route)
            : RunAsync(context, endpoint, caller, denial);
    }

    private async Task AuthorizeLimitedAsync(
        HttpContext context,
        Endpoint endpoint,
        Caller caller,
        RouteRule route
    ) =>
        await RunAsync(
            context,
            endpoint,
            caller,
            await scope.DenialAsync(
                caller.Grant,
                route.Rule,
                route.NameIn(context),
                context.RequestAborted
            )
        );

    private Task RunAsync(HttpContext context, Endpoint endpoint, Caller caller, string? denial)
    {
        var rejection = denial is null ? null : RequestException.InsufficientScope(denial);
        var audited = endpoint.Metadata.GetMetadata<AuditedAction>();
        if (audited?.Action is null)
            return rejection is null ? next(context) : throw rejection;
        return recorder.RunAsync(context, audited, caller, rejection, next);
    }

    // Health probes have no credentials; endpoints with their own authentication declare that in metadata.
    private static bool IsOpen(HttpContext context, Endpoint? endpoint, AccessRequirement? need) =>
        need is not null
            ? need.Any == Permission.None
            : context.Request.Path.StartsWithSegments("/health", StringComparison.OrdinalIgnoreCase)
                || endpoint?.Metadata.GetMetadata<IAllowAnonymous>() is not null;
}
