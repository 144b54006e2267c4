using Microsoft.AspNetCore.Builder;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Gateway.Security;

/// <summary>Declares an endpoint's access requirements and auditing. A test fails on any route without a declaration.</summary>
public static class AccessEndpointExtensions
{
    /// <summary>Requires one of the permissions, and access to the model that the scope identifies.</summary>
    public static TBuilder Needs<TBuilder>(
        this TBuilder builder,
        Permission any,
        ModelScope scope = ModelScope.None
    )
        where TBuilder : IEndpointConventionBuilder =>
        builder.Needs(new AccessRequirement(any, scope));

    /// <summary>Declares a requirement that the API and the console share; see <see cref="OperationAccess"/>.</summary>
    internal static TBuilder Needs<TBuilder>(this TBuilder builder, AccessRequirement requirement)
        where TBuilder : IEndpointConventionBuilder =>
        requirement.Scope == ModelScope.Route
            ? builder.WithMetadata(requirement, RouteResource.Model)
            : builder.WithMetadata(requirement);

    /// <summary>Declares that a route value names the resource; callers need the permission in its project.</summary>
    public static TBuilder On<TBuilder>(this TBuilder builder, ResourceKind kind, string value)
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(new RouteResource(AccessTarget.Resource, kind, value));

    /// <summary>Declares that the handler finds the resources in the body or query and calls <c>Caller.Require</c> for each.</summary>
    public static TBuilder ChecksProject<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(new RouteResource(AccessTarget.Checked));

    /// <summary>Declares that the response includes only what the caller's projects may see.</summary>
    public static TBuilder FiltersByProject<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(new RouteResource(AccessTarget.Filtered));

    /// <summary>Declares that callers need the permission in all projects.</summary>
    public static TBuilder ClusterWide<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(new RouteResource(AccessTarget.Cluster));

    /// <summary>Denies projects with which the resource is only shared, for an operation that needs only Read or Predict.</summary>
    public static TBuilder OwnerOnly<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(OwnerOnlyRoute.Metadata);

    /// <summary>Allows calls without a key, for probes, the OpenAPI document and endpoints with their own authentication.</summary>
    public static TBuilder IsOpen<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder => builder.Needs(Permission.None);

    /// <summary>
    /// Records each call before the endpoint runs, and its outcome (done, denied or failed) afterwards. The endpoint may add details with
    /// <c>AuditTrail.Note(context, "…")</c>.
    /// </summary>
    /// <param name="action">The action's name, for example <c>model.alias.move</c>.</param>
    /// <param name="kind">The kind of resource changed, for example <c>model</c>.</param>
    /// <param name="value">The route value that names the resource, if any.</param>
    public static TBuilder Audited<TBuilder>(
        this TBuilder builder,
        string action,
        string kind,
        string? value = null
    )
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(new AuditedAction(action, kind, value));

    /// <summary>Deliberately exempts an endpoint from auditing, although it needs more than read or predict permission.</summary>
    public static TBuilder NotAudited<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(new AuditedAction(null, "", null));
}
