using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Tasks;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Limits;

namespace OrleansMl.Gateway.Security;

/// <summary>The authenticated caller of a request. Immutable, and cached per key so that a request allocates none.</summary>
internal sealed class Caller(AccessGrant grant, string? keyId = null)
{
    /// <summary>A caller over loopback without a key.</summary>
    public static Caller Local { get; } = new(new("local", RolePermissions.All, ModelPatterns.Any));

    /// <summary>The caller's permissions.</summary>
    public AccessGrant Grant { get; } = grant;

    /// <summary>The name, for histories and the audit log.</summary>
    public string Id => Grant.Name;

    /// <summary>The ID of the stored key that the caller presented; null for other credentials.</summary>
    public string? KeyId { get; } = keyId;

    /// <summary>The hexadecimal SHA-256 of the caller's key.</summary>
    public string? KeyDigest { get; init; }

    /// <summary>When the credentials expire; null if that is not known.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The attempt whose code is calling; null unless the caller presented a task's token.</summary>
    public (string Id, int Attempt)? Task { get; init; }

    /// <summary>The caller as the owner of the code that it starts, in JSON; null if it may run none.</summary>
    public string? CodeOwner =>
        Permissions.HasFlag(Permission.RunCode)
            ? field ??= TaskOwner.Of(Grant, KeyId).ToJson()
            : null;

    /// <summary>The permissions that the caller has in at least one project.</summary>
    public Permission Permissions => Grant.Anywhere;

    public ModelPatterns Models => Grant.Models;

    /// <summary>The caller's rate limits; null if it has none.</summary>
    public LimitedSubject? Limits { get; init; }

    /// <summary>Returns a request's caller; the local caller if nothing authenticated the request, as on open routes.</summary>
    public static Caller Of(HttpContext context) => context.Feature<Caller>() ?? Local;

    /// <summary>Returns the name of a request's caller.</summary>
    public static string Name(HttpContext context) => Of(context).Id;

    /// <summary>Checks a limited key's patterns, for endpoints that find the model in their body (<see cref="ModelScope.Checked"/>).</summary>
    /// <exception cref="RequestException">The caller's key does not permit the model: 403.</exception>
    public static void RequireModel(HttpContext context, string model)
    {
        if (AccessPolicy.ModelDenial(Of(context).Grant, model) is { } denial)
            throw RequestException.InsufficientScope(denial);
    }

    /// <summary>Applies the endpoint's rule to the model that a gRPC message names, as if the route had named it. Does not allocate.</summary>
    /// <exception cref="RequestException">The caller's roles or patterns do not cover the model: 403.</exception>
    public static void RequireRuleFor(HttpContext context, AccessPolicy policy, string model)
    {
        var rule = RouteRule.Of(context.GetEndpoint()).Rule with
        {
            Target = AccessTarget.Resource,
            Kind = ResourceKind.Model,
            Models = ClientScope.Key,
        };
        if (policy.Denial(Of(context).Grant, rule, model) is { } denial)
            throw RequestException.InsufficientScope(denial);
    }

    /// <summary>Requires the route's permission in a project.</summary>
    /// <exception cref="RequestException">The caller has no such role in the project: 403.</exception>
    public static void RequireProject(HttpContext context, string project)
    {
        var any = RouteRule.Of(context.GetEndpoint()).Rule.Any;
        if (AccessPolicy.ProjectDenial(Of(context).Grant, any, project) is { } denial)
            throw RequestException.InsufficientScope(denial);
    }

    /// <summary>Requires the route's permission for a resource that the body or query names.</summary>
    /// <exception cref="RequestException">The caller's roles do not cover the resource: 403.</exception>
    public static void Require(HttpContext context, ResourceKind kind, string name)
    {
        var rule = RouteRule.Of(context.GetEndpoint()).Rule;
        Require(context, rule.Any, kind, name, rule.OwnerOnly);
    }

    /// <summary>Requires one of the permissions for a resource.</summary>
    /// <exception cref="RequestException">The caller's roles do not cover the resource: 403.</exception>
    public static void Require(
        HttpContext context,
        Permission any,
        ResourceKind kind,
        string name,
        bool ownerOnly = false
    )
    {
        var caller = Of(context).Grant;
        if (caller.HasEverywhere(any))
            return;
        if (Policy(context).Denial(caller, any, kind, name, ownerOnly) is { } denial)
            throw RequestException.InsufficientScope(denial);
    }

    /// <summary>Checks whether the caller has one of the permissions for a resource and, for a model, whether its patterns include it.</summary>
    public static bool May(
        HttpContext context,
        Permission any,
        ResourceKind kind,
        string name,
        bool ownerOnly = false
    )
    {
        var caller = Of(context).Grant;
        return Policy(context).Allows(caller, any, kind, name, ownerOnly)
            && (
                kind != ResourceKind.Model
                || caller.Models.Permit(ProjectTable.WithoutVersion(name))
            );
    }

    /// <summary>Returns the names that the caller may read; null if that is every name.</summary>
    /// <param name="kind">The kind of resource whose shares are included; null includes no shares.</param>
    /// <param name="any">The permissions that make a name visible.</param>
    public static NameFilter? Visible(
        HttpContext context,
        ResourceKind? kind,
        Permission any = Permission.Read
    ) => Policy(context).Visible(Of(context).Grant, any, kind);

    /// <summary>Returns the component that decides on access.</summary>
    public static AccessPolicy Policy(HttpContext context) =>
        context.RequestServices.GetRequiredService<AccessPolicy>();

    /// <summary>Creates the 403 for a model that the caller's patterns do not include.</summary>
    public RequestException DenyModel(string model) =>
        RequestException.InsufficientScope(
            $"'{Id}' is not allowed to use model '{model}'. Allowed models: {Models}. Ask an administrator for a key with access to '{model}'."
        );
}
