using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Deletion;

/// <summary>Decides who may delete, restore and pin a resource, and who sees it in the trash.</summary>
internal static class DeletionAccess
{
    /// <summary>Returns the resource that a request names, if the caller may delete it.</summary>
    /// <exception cref="RequestException">The caller may not: 403.</exception>
    public static async Task<ResourceRef> RequireAsync(
        HttpContext context,
        string kind,
        string name
    )
    {
        var resource = await RequireScopeAsync(context, kind, name);
        if (
            kind == DeletionKinds.Project
            && !Caller.Of(context).Grant.HasEverywhere(Permission.Administer)
        )
            throw RequestException.InsufficientScope(
                $"'{Caller.Name(context)}' is not allowed to delete or restore a project. That requires a cluster administrator."
            );

        return resource;
    }

    /// <summary>Returns the resource or project that a request names, if the caller may delete what is in it.</summary>
    /// <exception cref="RequestException">The caller may not: 403.</exception>
    public static async Task<ResourceRef> RequireScopeAsync(
        HttpContext context,
        string kind,
        string name
    )
    {
        // Routing leaves encoded slashes, which the name of an experiment can have.
        var resource = ResourceRefs.Parse(
            kind,
            name.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase)
        );
        var caller = Caller.Of(context);
        var whole = resource.Whole().Name;
        AuditTrail.AddDetail(context, $"{resource}", resource.Whole().Key());

        if (ResourceRefs.AccessKinds.TryGetValue(kind, out var accessKind))
            Caller.Require(context, Permission.Operate, accessKind, whole, ownerOnly: true);
        else if (AccessPolicy.ProjectDenial(caller.Grant, Permission.Operate, whole) is { } denial)
            throw RequestException.InsufficientScope(denial);

        if (!IsInModelScope(caller, resource))
            throw RequestException.InsufficientScope(
                $"'{caller.Id}' is limited to the models {caller.Models}, and cannot change the {resource}."
            );
        if (IsData(resource))
            await Submissions.RequireScopeAsync(context, [ResourceUse.Change(accessKind, whole)]);

        return resource;
    }

    /// <summary>Checks whether the caller has a permission for a resource in the resource's own project. Shares do not count.</summary>
    public static bool May(HttpContext context, Permission permission, ResourceRef resource) =>
        IsInModelScope(Caller.Of(context), resource)
        && (
            ResourceRefs.AccessKinds.TryGetValue(resource.Kind, out var kind)
                ? Caller.May(context, permission, kind, resource.Name, ownerOnly: true)
                : Caller.Of(context).Grant.Has(permission, resource.Name)
        );

    /// <summary>Checks whether the console offers the caller to delete or restore a resource.</summary>
    public static bool MayDelete(HttpContext context, ResourceRef resource) =>
        resource.Kind == DeletionKinds.Project
            ? resource.Name != ProjectSnapshot.DefaultName
                && Caller.Of(context).Grant.HasEverywhere(Permission.Administer)
            : May(context, Permission.Operate, resource);

    public static bool MaySetRetention(HttpContext context, ResourceRef scope) =>
        May(context, Permission.Operate, scope);

    private static bool IsInModelScope(Caller caller, ResourceRef resource) =>
        caller.Models.All
        || IsData(resource)
        || (resource.Kind == DeletionKinds.Model && caller.Models.Permit(resource.Whole().Name));

    private static bool IsData(ResourceRef resource) =>
        resource.Kind
            is DeletionKinds.Dataset
                or DeletionKinds.FeatureView
                or DeletionKinds.Labeling;
}
